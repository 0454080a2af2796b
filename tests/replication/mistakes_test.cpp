// The world passes correct state machines, and names each kind of mistake in the user's terms.

#include <ctime>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/replication/world.hpp"
#include "sanitized.hpp"
#include "tally.hpp"

namespace piccolo::tally {
namespace {

enum class Flaw : std::uint8_t {
  global_counter,
  real_clock,
  chrono_clock,
  forgotten_field,
  uncompared_field,
  broken_invariant,
  exception,
  early_field,
  other_reply,
  no_since,
  other_answer
};
Flaw flaw = Flaw::global_counter;

struct Negate {
  static constexpr std::string_view name = "Negate";  // it lacks `since`
  using Reply = void;
  auto fields() { return std::tie(); }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): each replaces parts of `Tally`
struct Flawed : Tally {
  static constexpr int version = 2;
  using Commands = std::tuple<Add, Negate>;

  std::int64_t extra = 0;
  std::int64_t forgotten = 0;
  std::int64_t uncompared = 0;
  auto fields() { return std::tie(counts, extra); }
  bool operator==(const Flawed& other) const {
    return counts == other.counts && extra == other.extra && forgotten == other.forgotten;
  }

  std::int64_t apply(const Add& add, const replication::Context& context) {
    static std::int64_t calls = 0;
    if (flaw == Flaw::global_counter) extra = ++calls;
    if (flaw == Flaw::real_clock) return std::time(nullptr) / 3600;
    if (flaw == Flaw::chrono_clock)
      extra = std::chrono::system_clock::now().time_since_epoch() / std::chrono::days(1);
    if (flaw == Flaw::forgotten_field && add.amount == 3) ++forgotten;
    if (flaw == Flaw::uncompared_field) return ++uncompared;
    if (flaw == Flaw::broken_invariant && add.amount == 3) extra = -1;
    if (flaw == Flaw::exception && add.amount == 3) throw std::out_of_range("no such account");
    if (flaw == Flaw::early_field) ++extra;
    return Tally::apply(add) + (flaw == Flaw::other_reply && context.version == 1 ? 1 : 0);
  }
  void apply(const Negate& /*command*/) {}
  std::int64_t query(const Get& get) const {
    return Tally::query(get) + (flaw == Flaw::other_answer ? 1 : 0);
  }
};

// Its snapshot has no view of its own, although commands go on meanwhile.
struct Unsteady : Tally2 {
  static constexpr bool applies_during_snapshot = true;
  using Commands = std::tuple<Add>;
};

struct TextAdd {
  static constexpr std::string_view name = "Add";
  using Reply = std::int64_t;
  std::string key;
  std::string amount;
  auto fields() { return std::tie(key, amount); }
};

struct Retyped : Tally {
  static constexpr int version = 2;
  using Commands = std::tuple<TextAdd>;
  static std::int64_t apply(const TextAdd& /*command*/) { return 0; }
};

struct Recounted : Tally {
  static constexpr int version = 2;
  std::int64_t first = 0;
  auto fields() { return std::tie(first, counts); }
};

struct Padded : Tally {
  std::string padding = std::string(1000, 'x');
  auto fields() { return std::tie(padding, counts); }
  static constexpr std::array field_names{"padding", "counts"};
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

constexpr auto anything = [](const auto&) { return true; };

void expect_failure(const sim::WorldDescription& world,
                    std::initializer_list<std::string_view> parts) {
  const sim::CheckResult result =
      sim::check(world, 60, {"--jobs", "1", "--shard", "none", "--max-failures", "1"});
  INFO(result.report());
  CHECK(result.exit_code() == 1);
  for (const std::string_view part : parts) CHECK(result.report().contains(part));
}

sim::WorldDescription flawed_world(Flaw chosen) {
  flaw = chosen;
  return replication::world<Flawed>(&adds<Flawed>,
                                    [](const Flawed& state) { return state.extra >= 0; });
}

sim::WorldDescription flawed_upgrade(Flaw chosen) {
  flaw = chosen;
  const auto workload = [](Draws& draws) {
    return flaw == Flaw::no_since ? Negate{} : adds<Flawed>(draws);
  };
  return replication::upgrade_world<Tally, Flawed>(&adds<Tally>, workload, anything);
}

TEST_CASE("a correct upgrade passes, with and without TLS") {
  const auto world =
      replication::upgrade_world<Tally, Tally2>(&adds<Tally>, &all_requests, &wrong_sum);
  const sim::CheckResult result =
      sim::check(world, test::sanitized ? 8 : 20, {"--check", "all", "--shard", "none"});
  CHECK(result);
  CHECK(result.report().contains("check `upgrade keeps the state`: evaluated"));
  CHECK(sim::check(world, test::sanitized ? 2 : 4, {"--tls", "1", "--shard", "none"}));
}

TEST_CASE("an apply that is not deterministic is found") {
  expect_failure(flawed_world(Flaw::global_counter),
                 {"failed `apply is deterministic`",
                  "after `Add {key: ", "have different states, in field 2 of `fields()`"});
  expect_failure(flawed_world(Flaw::real_clock),
                 {"failed `apply is deterministic`", "has different replies"});
  expect_failure(flawed_world(Flaw::chrono_clock), {"failed `apply is deterministic`"});
}

TEST_CASE("state that snapshots leave out is found") {
  expect_failure(flawed_world(Flaw::forgotten_field),
                 {"failed `snapshots are complete`", "amount: 3}`", "missing from `fields()`"});
  expect_failure(flawed_world(Flaw::uncompared_field),
                 {"failed `snapshots are complete`", "which has loaded a snapshot"});
  expect_failure(replication::world<Unsteady>(&adds<Unsteady>, anything),
                 {"failed `snapshots are complete`", "changed while it was written"});
}

TEST_CASE("a broken invariant and an exception name their command") {
  expect_failure(flawed_world(Flaw::broken_invariant),
                 {"failed `invariant`", "amount: 3}` (index ", " s), the invariant is false"});
  expect_failure(flawed_world(Flaw::exception),
                 {"failed `no exception`", "amount: 3}`", "no such account"});
}

TEST_CASE("a large field of the state does not hide the others") {
  const auto is_unchanged = [](const Padded& state) { return state.counts.empty(); };
  expect_failure(replication::world<Padded>(&adds<Padded>, is_unchanged),
                 {"the state is: {padding: \"xxx", "xxx..., counts: {\""});
}

TEST_CASE("a version that cannot take over from the old one is found") {
  const std::string_view failed = "failed `upgrade keeps the state`";
  expect_failure(flawed_upgrade(Flaw::early_field), {failed, "has another state than it restores"});
  expect_failure(flawed_upgrade(Flaw::other_reply), {failed, "in version 1 of Tally, but"});
  expect_failure(flawed_upgrade(Flaw::no_since),
                 {failed, "`Negate", "static constexpr int since = 2;"});
  const auto gets = [](Draws&) -> replication::Request<Retyped> { return Get{"a"}; };
  expect_failure(replication::upgrade_world<Tally, Retyped>(&adds<Tally>, gets, anything),
                 {failed, "version 2 of Tally cannot read ", "`Add {key: "});
  expect_failure(
      replication::upgrade_world<Tally, Recounted>(&adds<Tally>, &adds<Recounted>, anything),
      {failed, "cannot read a snapshot of version 1"});
}

TEST_CASE("a query that has another reply in the new version is found") {
  expect_failure(
      flawed_upgrade(Flaw::other_answer),
      {"failed `upgrade keeps the state`", "the query `Get", "in version 1 of Tally, but"});
}

Task<void> add_on_its_own(Env& env, std::vector<HostPort> members,
                          const replication::ClientOptions* options, int* served) {
  replication::Client<Tally2> client(env, members, *options);
  Scope scope(env.executor);
  scope.spawn(client.run());
  const Add add{"own", 1};
  const Get get{"own"};
  const Result<std::int64_t> added = co_await client.propose(add, std::chrono::seconds(5));
  const Result<std::int64_t> read = co_await client.read(get, std::chrono::seconds(5));
  if (added && read) ++*served;
  scope.cancel();
  co_await scope.join();
}

TEST_CASE("the world serves a client of the user's own, with and without TLS") {
  sim::WorldDescription world = replication::world<Tally2>(&all_requests, &wrong_sum);
  world.build = [group = world.build](sim::Simulation& sim) {
    group(sim);
    int& served = sim.keep<int>(0);
    const auto& options = sim.keep<replication::ClientOptions>(replication::client_options_of(sim));
    sim.add_client("mine", [&served, &options, members = replication::members_of(sim)](Env& env) {
      return add_on_its_own(env, members, &options, &served);
    });
    sim.require_in_some_run("the client was never served", [&served] { return served > 0; });
  };
  CHECK(sim::check(world, 6, {"--jobs", "1", "--shard", "none"}));
  CHECK(sim::check(world, 2, {"--tls", "1", "--faults", "none", "--jobs", "1", "--shard", "none"}));
}

TEST_CASE("a correct state machine passes the old format, restores and a divergence") {
  const auto world = replication::world<Tally2>(&all_requests, &wrong_sum);
  for (const char* const drill : {"--old-format", "--restores", "--divergence"}) {
    CAPTURE(drill);
    CHECK(sim::check(world, test::sanitized ? 3 : 10,
                     {drill, "1", "--nodes", "3", "--administrators", "1", "--shard", "none"}));
  }
  const auto upgrade =
      replication::upgrade_world<Tally, Tally2>(&adds<Tally>, &all_requests, &wrong_sum);
  CHECK(sim::check(upgrade, test::sanitized ? 3 : 10, {"--old-format", "1", "--shard", "none"}));
}

TEST_CASE("a workload without commands is no pass") {
  const auto gets = [](Draws&) -> replication::Request<Tally> { return Get{"a"}; };
  const sim::CheckResult result =
      sim::check(replication::world<Tally>(gets, anything), 5, {"--shard", "none"});
  CHECK(result.exit_code() == 6);
  CHECK(result.report().contains("the workload must return some commands"));
}

}  // namespace
}  // namespace piccolo::tally
