// Faults that are aimed at roles, clients, files and all nodes; their limits; upgrades.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <set>
#include <span>

#include "catch.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

constexpr std::uint32_t node_count = 5;

// Appends to two files, five times a second.
Task<void> keeps_files(Env& env) {
  const std::array<std::byte, 3> record{};
  const std::array<std::string_view, 2> names{"a.wal", "b.log"};
  for (;;) {
    for (const std::string_view name : names) {
      Result<File> file = co_await env.storage.open(name, OpenMode::create);
      if (!file) continue;
      co_await file->append(std::span<const std::byte>(record));
      co_await file->sync();
    }
    const auto slept = co_await env.clock.sleep_for(milliseconds(200));
    if (!slept) co_return;
  }
}

Task<void> locks(Env& env, Duration period) {
  for (;;) {
    const auto slept = co_await env.clock.sleep_for(period);
    if (!slept) co_return;
    env.probes.reached("locked");
  }
}

// In second S, the node S % 5 leads. Nobody ever has the role `ghost` of a haunted cluster.
struct Rotation {
  bool is_upgradable = false;
  bool is_haunted = false;
  std::function<void(Simulation&)> more = nullptr;

  void operator()(Simulation& sim) const {
    World& world = sim.world();
    for (std::uint32_t node = 1; node <= node_count; ++node) {
      const std::string name = fmt::format("n{}", node);
      const ProcessId process = sim.add_node(sim.add_host(name), name, &keeps_files);
      if (is_upgradable) sim.upgradable(process, [&sim, name] { sim.note(name + " switched"); });
    }
    sim.add_client("c1", [](Env& env) { return locks(env, milliseconds(700)); });
    sim.add_client("c2", [](Env& env) { return locks(env, milliseconds(1100)); });
    const auto leader = [&world] {
      return static_cast<ProcessId>(world.now().time_since_epoch() / seconds(1)) % node_count;
    };
    sim.role("leader", [leader] { return std::vector{leader()}; });
    sim.role("follower", [leader] {
      return std::vector{(leader() + 1) % node_count, (leader() + 2) % node_count};
    });
    if (is_haunted) sim.role("ghost", [] { return std::vector<ProcessId>(); });
    if (more) more(sim);
  }
};

// With these lines in `[faults]`.
Toy rotating(const std::string& faults, const Rotation& rotation = {}) {
  Toy toy(rotation, FaultSet::all(), seconds(10));
  toy.world.storage = true;
  const auto loaded = sim::parse_scenario("duration = '10s'\n[faults]\n" + faults, "toy.toml",
                                          std::span(&toy.world, 1));
  INFO((loaded ? "" : loaded.error()));
  REQUIRE(loaded.has_value());
  toy.scenario = loaded->scenario;
  return toy;
}

std::string complaint_of(const std::string& faults, const Rotation& rotation = {}) {
  const Toy toy = rotating(faults, rotation);
  return sim::complaint_about(toy.world, toy.scenario).value_or("");
}

struct Begun {
  Fault fault;
  Duration from;
  Duration until;
  std::vector<HostId> hosts;  // of nodes, that it names
};

struct Diary final : RunObserver {
  LogLevel level() const noexcept override { return LogLevel::info; }
  void follow(World& followed) override { world = &followed; }
  void note(std::string_view line) override { text.append(line).append("\n"); }
  void fault_ended(const Fault& /*fault*/, const FaultScene& /*scene*/) override {}
  void disk_damaged(ProcessId /*process*/, std::string_view what) override { note(what); }
  void storage_used(ProcessId /*process*/, std::string_view path, const StorageRequest& /*request*/,
                    const std::error_code& error) override {
    if (error == std::errc::io_error) failed_files.emplace(path);
  }
  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) override {
    const Duration now = world->now().time_since_epoch();
    note(format_duration(now) + " " + describe(fault, scene));
    Begun& made = begun.emplace_back(Begun{fault, now, until.time_since_epoch(), fault.subjects});
    std::erase_if(made.hosts, [](HostId host) { return host >= node_count; });
  }
  bool has(std::string_view line) const {
    UNSCOPED_INFO(text);
    return text.contains(line);
  }
  std::size_t count(FaultKind kind) const {
    return static_cast<std::size_t>(
        std::ranges::count(begun, kind, [](const Begun& each) { return each.fault.kind; }));
  }

  const World* world = nullptr;
  std::string text;
  std::vector<Begun> begun;
  std::set<std::string> failed_files;
  sim::RunResult result;
};

void run_into(Diary& diary, const Toy& toy, std::uint64_t seed = 1,
              const std::optional<sim::Reseed>& reseed = std::nullopt) {
  diary.result = sim::run_world(toy.world, toy.scenario, seed, &diary, reseed);
  CHECK_FALSE(diary.result.violation.has_value());
}

// Whether the fault leaves alone all hosts of nodes but those with a bit in `faulty`.
bool is_explained(const Begun& each, Duration now, unsigned faulty) {
  const FaultKind kind = each.fault.kind;
  const bool stays =
      kind == FaultKind::damage || kind == FaultKind::new_disk || kind == FaultKind::ignored_sync;
  if (each.from > now || (!stays && each.until <= now)) return true;
  const auto is_faulty = [faulty](HostId host) { return (faulty >> host & 1U) != 0; };
  const std::string line = fault_lines(kind)[each.fault.form];
  if (line.contains("a ring")) return false;
  if (line.contains("leads to")) return is_faulty(each.hosts[0]);
  if (line.contains("->") && !each.hosts.empty()) return std::ranges::any_of(each.hosts, is_faulty);
  return std::ranges::all_of(each.hosts, is_faulty);
}

// The most hosts that were faulty at a time, by trying all sets of hosts.
int most_faulty(const std::vector<Begun>& begun) {
  int most = 0;
  for (const Begun& moment : begun) {
    int fewest = node_count;
    for (unsigned faulty = 0; faulty < 1U << node_count; ++faulty) {
      if (std::popcount(faulty) >= fewest) continue;
      const auto fits = [&](const Begun& each) { return is_explained(each, moment.from, faulty); };
      if (std::ranges::all_of(begun, fits)) fewest = std::popcount(faulty);
    }
    most = std::max(most, fewest);
  }
  return most;
}

}  // namespace

TEST_CASE("a listed fault hits the holder of a role, all nodes, a client or some files") {
  Diary diary;
  run_into(diary, rotating(R"(list = [
    "1.5s kill leader, restart in 1s",
    "1.6s pause leader for 1s",
    "3s pause follower for 500ms", "3.1s pause follower for 500ms", "3.2s pause follower for 500ms",
    "4s partition leader <-> n5 for 1s",
    "5s power off all, back in 1s",
    "7s kill c2, restart in 1s",
    "7s flip a bit in a file of leader #1 in files *.wal",
    "8s fail syncs on all for 1s in files b.*"])"));
  CHECK(diary.has("1.5s kill n2, restart in 1s (aimed at leader)\n"));
  CHECK(diary.has("`pause leader for 1s`, because no running process had the role `leader`"));
  CHECK(diary.has("pause n5 for 500ms (aimed at follower)"));
  CHECK(diary.has("pause n1 for 500ms (aimed at follower)"));
  CHECK(diary.has("`pause follower for 500ms`, because the target already had a fault"));
  CHECK(diary.has("`partition leader <-> n5 for 1s`, because the holder of the role was named"));
  CHECK(diary.has("flipped a bit of byte 1 of `a.wal`"));
  CHECK(diary.failed_files == std::set<std::string>{"b.log"});
  const sim::RunTotals& totals = diary.result.totals;
  CHECK(totals.faults[FaultKind::power_loss].injected == node_count);
  CHECK(totals.faults[FaultKind::crash].injected == 2);
  CHECK(std::ranges::count_if(totals.warnings, [](const sim::RunWarning& each) {
          return each.text.contains("did not begin");
        }) == 3);
}

TEST_CASE("a fault begins at the probe of its client, of a named process, or of any client") {
  const auto begins = [](const std::string& line) {
    Diary diary;
    run_into(diary, rotating("list = ['" + line + "']"));
    return diary.begun.empty() ? "never" : format_duration(diary.begun.front().from);
  };
  CHECK(begins("pause c2 for 1s when \"locked\"") == "1.1s");
  CHECK(begins("pause c2 for 1s when \"locked\" of c1") == "700ms");
  CHECK(begins("isolate leader for 1s when \"locked\"") == "700ms");
  CHECK(begins("power off all, back in 1s 1ms after the 2nd \"locked\" of c2") == "2.201s");
  CHECK(begins("leave only a ring for 1s at the 3rd \"locked\" of anyone") == "1.4s");
  CHECK(begins("isolate n1 for 1s when \"locked\" of leader") == "never");
}

TEST_CASE("random faults of every kind can begin just after a probe") {
  const Toy toy = rotating(
      "kinds = 'all,damage,new-disk,ignored-sync,read-error,dead-flow,new-address,suspend,"
      "recreate'\nwhen = 'locked'\nupgrade.when = 'locked'",
      {.is_upgradable = true,
       .more = [](Simulation& sim) { sim.world().allow_recreation(0, {}); }});
  std::set<FaultKind> kinds;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Diary diary;
    run_into(diary, toy, seed);
    for (const Begun& each : diary.begun) {
      kinds.insert(each.fault.kind);
      const Duration probe = each.from - each.fault.moment.value().after;
      CHECK(std::min(probe % milliseconds(700), probe % milliseconds(1100)) == Duration(0));
    }
  }
  // Tearing is part of the power losses, only existing programs are preempted, and no node has
  // actions.
  CHECK(kinds.size() == fault_kinds - 3);
}

TEST_CASE("random faults hit roles by default, and clients or all nodes only on request") {
  const auto aims = [](const std::string& faults) {
    std::multiset<std::string> found;
    const Toy toy = rotating("kinds = 'pause'\npause.rate = '1 per second'\n" + faults);
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      Diary diary;
      run_into(diary, toy, seed);
      for (const Begun& each : diary.begun)
        found.insert(each.hosts.empty() ? "client" : each.fault.aimed_at);
    }
    return found;
  };
  const auto words = [](const std::multiset<std::string>& all) {
    return std::set<std::string>(all.begin(), all.end());
  };
  using Words = std::set<std::string>;
  const auto by_default = aims("");
  CHECK(words(by_default) == Words{"", "follower", "leader"});
  CHECK(by_default.count("") < by_default.size() * 5 / 6);
  CHECK(words(aims("targets = 'leader'")) == Words{"leader"});
  CHECK(words(aims("targets = 'leader'\npause.targets = 'c*, all'")) == Words{"all", "client"});
}

TEST_CASE("hosts_max holds for roles, moments, damage and upgrades, also after reseeding") {
  const std::string kinds = GENERATE("all,damage,new-disk", "crash,power-loss,partition");
  const auto most = [&](const std::string& limit) {
    const Toy toy = rotating("kinds = '" + kinds + "'\n" + limit, {.is_upgradable = true});
    int found = 0;
    for (std::uint64_t seed = 1; seed <= 12; ++seed) {
      Diary diary;
      std::optional<sim::Reseed> reseed;
      if (seed % 2 == 0) reseed = sim::Reseed{.at = seconds(4), .seed = seed + 100};
      run_into(diary, toy, seed, reseed);
      found = std::max(found, most_faulty(diary.begun));
    }
    return found;
  };
  CHECK(most("hosts_max = 1") == 1);
  CHECK(most("hosts_max = 1\nwhen = 'locked'") == 1);
  CHECK(most("hosts_max = 'minority'") == 2);
  CHECK(most("") > 2);
}

TEST_CASE("hosts_max also limits listed faults, and the hosts that stay faulty") {
  Diary diary;
  run_into(diary, rotating("hosts_max = 1\nlist = ['1s flip a bit in a file of n1 #1', "
                           "'2s kill n2, restart in 1s', '5s kill leader, restart in 1s']"));
  CHECK(diary.has("`kill n2, restart in 1s`, because `hosts_max` hosts were already faulty"));
  CHECK(diary.has("5s kill n1, restart in 1s (aimed at leader)"));
  Toy toy = rotating("hosts_max = 1", {.more = [](Simulation& sim) { sim.core_of(1); }});
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    toy.scenario.heal = sim::Heal::drawn;
    CHECK(sim::spelled_out(toy.world, toy.scenario, seed).broken.empty());
    toy.scenario.heal = sim::Heal::core;
    CHECK(sim::spelled_out(toy.world, toy.scenario, seed).broken.size() == 1);
  }
}

TEST_CASE("the number of faults can be limited, in total and for a kind, and so can the form") {
  const Toy toy = rotating(
      "kinds = 'power-loss,pause,slow-disk'\nmax = 4\npower-loss.max = 1\nslow-disk.form = "
      "'stall'\n"
      "power-loss.rate = '1 per second'\npause.rate = '30 per minute'");
  std::size_t most = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Diary diary;
    run_into(diary, toy, seed, sim::Reseed{.at = seconds(5), .seed = seed + 100});
    CHECK(diary.count(FaultKind::power_loss) <= 1);
    CHECK_FALSE(diary.has("slow the disk"));
    most = std::max(most, diary.begun.size());
  }
  CHECK(most == 4);
}

TEST_CASE("upgrades are added to any kinds of faults, and follow each other") {
  std::set<std::size_t> counts;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    Diary diary;
    run_into(diary, rotating("kinds = 'delay'", {.is_upgradable = true}), seed);
    std::erase_if(diary.begun,
                  [](const Begun& each) { return each.fault.kind == FaultKind::delay; });
    counts.insert(diary.begun.size());
    CHECK(most_faulty(diary.begun) == 1);
    CHECK(diary.result.totals.faults[FaultKind::upgrade].observed == diary.begun.size());
    for (const Begun& each : diary.begun)
      CHECK(diary.has(fmt::format("n{} switched", each.hosts.at(0) + 1)));
  }
  CHECK((counts.size() > 1 && counts.contains(node_count) && !counts.contains(0)));
  for (const char* const faults : {"kinds = 'none'", "upgrade.max = 0"}) {
    Diary diary;
    run_into(diary, rotating(faults, {.is_upgradable = true}));
    CHECK(diary.count(FaultKind::upgrade) == 0);
  }
}

TEST_CASE("random aimed faults give the same run when they are read from a file") {
  const std::string faults =
      GENERATE("", "hosts_max = 1", "targets = 'all,clients,follower,n2'",
               "kinds = 'all,damage'\nfiles = '*.wal'\nwhen = 'locked'\nhosts_max = 'minority'");
  const Toy toy = rotating(faults, {.is_upgradable = true});
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const std::string text = sim::to_toml(sim::spelled_out(toy.world, toy.scenario, seed), "toy");
    INFO(text);
    const auto loaded = sim::parse_scenario(text, "repro.toml", std::span(&toy.world, 1)).value();
    CHECK(sim::run_world(toy.world, loaded.scenario, seed).trace_hash == toy.run(seed).trace_hash);
  }
}

TEST_CASE("a fault on all nodes shrinks to one on a role") {
  const auto check = [](Simulation& sim) {
    sim.always("n1 runs", [&world = sim.world()] { return world.running(0); });
  };
  const Toy toy = rotating(
      "list = ['2s pause c1 for 1s', '3s isolate leader for 2s', '5.5s power off all, back in 2s']",
      {.more = check});
  sim::ShrinkOptions options;
  options.fork = false;
  options.time_budget = Duration(0);
  const auto listed = sim::shrink(toy.world, toy.scenario, 1, options).value().scenario.listed;
  REQUIRE(listed.value().size() == 1);
  CHECK_THAT(listed.value().front().line, contains_text("kill leader, restart in"));
}

TEST_CASE("a role that nobody ever has is counted, and leaves a requirement unmet") {
  const sim::RunTotals totals =
      rotating("kinds = 'pause'\ntargets = 'ghost'", {.is_haunted = true}).run().totals;
  REQUIRE(totals.requirements.size() == 1);
  CHECK(totals.requirements.front().met == 0);
  CHECK(totals.counters.back().name ==
        "faults skipped, because no running process had the role `ghost`");
  CHECK(totals.counters.back().value > 0);
}

TEST_CASE("aims that cannot work are refused with their place") {
  const auto check = [](const std::string& faults, const std::string& text) {
    CHECK_THAT(complaint_of(faults), contains_text(text));
  };
  check("targets = 'leeder'", "toy.toml:3:11: no role, host or process matches `leeder`; did you");
  check("targets = 'all'\nhosts_max = 2", "`all` makes 5 hosts faulty, but `hosts_max` allows 2");
  check("kinds = 'power-loss'\ntargets = 'clients'", "power-loss cannot hit a client");
  check("hosts_max = 2\nlist = ['1s power off all, back in 1s']", "it makes 5 hosts faulty");
  check("list = ['1s kill leeder, restart in 1s']", "no node `leeder`; did you mean `leader`?");
  check("list = ['1s upgrade n1, restart in 1s']", "`n1` has no second version");
  check("list = ['1s fill the disk of n1 for 1s in files a']", "full-disk cannot be limited");
  check("list = ['isolate n1 for 1s when \"a\" of c3']", "no process, host or role is named `c3`");
  const auto clash = [](Simulation& sim) {
    sim.role("n1", [] { return std::vector<ProcessId>(); });
  };
  CHECK_THAT(complaint_of("", {.more = clash}),
             contains_text("the role `n1` has the name of a host"));
}

}  // namespace piccolo::test
