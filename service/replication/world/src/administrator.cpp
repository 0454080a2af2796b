// Does what an operator would, at random times during the faults, and checks each outcome.

#include <fmt/format.h>

#include <memory>
#include <utility>
#include <vector>

#include "actors.hpp"
#include "member/restore.hpp"
#include "piccolo/consensus/world/apart.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/sim/scenario.hpp"
#include "watched.hpp"

namespace piccolo::replication::detail {
namespace {

enum class Chore : std::uint8_t { add, remove, lead, back_up, restart, wipe, set_clock };

struct Administration {
  const Stage* stage = nullptr;
  bool is_done = false;
  std::uint64_t changes = 0;
  std::uint64_t backups = 0;
  std::string last_backup = {};
  std::size_t steps_of_backup = 0;
};

State new_state(Referee& referee) {
  return State(std::make_shared<const MachineType>(watched_type(referee, false, 0)));
}

// `steps` had been executed when the backup was requested. It is set to those of the backup.
Task<std::string> check_backup(Env& env, Referee* referee, const std::string* content,
                               std::size_t* steps) {
  const Result<void> written = co_await write_backup(env.storage, content);
  if (!written) co_return "cannot be written: " + error_name(written.error());
  const std::string application(referee->subject(false).type.name);
  std::string address = "10.0.0.1:7001";
  State state = new_state(*referee);
  std::uint64_t last_index = 0;
  const NumberingOptions numbering{.allows_repeats = true};  // this world has a clock of its own
  std::string complaint =
      co_await restore_backup(env, application, std::move(address), numbering, &state, &last_index);
  if (!complaint.empty()) co_return complaint;
  const std::size_t needed = std::exchange(*steps, check_watched(state.machine()));
  if (*steps < needed) co_return std::string("lacks a command that was executed before");
  store::ServerFiles files(env, 4096, application);
  const Result<raft::Stored> stored = co_await files.open();
  if (!stored) co_return "gives a member that does not start: " + files.problem();
  complaint = co_await check_snapshot(referee, &files);
  co_return complaint.empty() ? complaint : "gives a member whose " + complaint;
}

// `is_interrupted`: the leader is restarted after the first part.
Task<void> back_up(ClientBase* client, Administration* all, bool is_interrupted) {
  const Stage& stage = *all->stage;
  std::size_t steps = stage.referee.steps();
  std::string content;
  const auto write = [&](std::string_view part) {
    if (content.empty() && is_interrupted)
      stage.group.restart(stage.checks.latest_leader(), std::chrono::milliseconds(10));
    content += part;
  };
  const Result<void> done = co_await client->backup(write, stage.group.request_time());
  if (!done || stage.group.is_restored()) co_return;
  ++all->backups;
  const std::string complaint = sim::check_apart(
      DiskImage(), [&](Env& env) { return check_backup(env, &stage.referee, &content, &steps); });
  if (!complaint.empty()) stage.sim.violated("backup", "a backup " + complaint);
  all->last_backup = std::move(content);
  all->steps_of_backup = steps;
}

// The clock is a day ahead or behind, until the administrator notices it.
void set_wrong_clock(const Stage& stage, std::size_t node, Draws& draws) {
  World& world = stage.sim.world();
  const auto host = static_cast<HostId>(node);
  const Duration error = std::chrono::hours(draws.chance(3, 4) ? 24 : -24);
  const auto step = [&stage, &world, host](Duration by) {
    stage.sim.note(fmt::format("the administrator moves the wall clock of n{} a day {}", host + 1,
                               by > Duration(0) ? "ahead" : "back"));
    world.inject(ClockStep{host, by});
  };
  world.at(world.now(), [step, error] { step(error); });
  world.at(world.now() + draws.between(Duration(1), stage.group.request_time()),
           [step, error] { step(-error); });
}

// Returns whether the change is complete.
Task<bool> change_members(ClientBase* client, Administration* all, Chore chore, std::size_t node) {
  const Stage& stage = *all->stage;
  sim::ConsensusLedger& ledger = stage.checks.ledger();
  const HostPort& address = stage.group.options(node).address;
  const std::string text = address.to_string();
  if (chore == Chore::add) ledger.asked_to_add.insert(text);
  if (chore == Chore::remove) ledger.asked_to_remove.insert(text);
  const raft::Index first = ledger.commit_index();
  const auto change = chore == Chore::add      ? &ClientBase::add_member
                      : chore == Chore::remove ? &ClientBase::remove_member
                                               : &ClientBase::transfer_leadership;
  Task<Result<void>> changing = (client->*change)(address, stage.group.request_time());
  const Result<void> done = co_await std::move(changing);
  if (!done || chore == Chore::lead || stage.group.is_restored()) co_return done.has_value();
  ++all->changes;
  bool was_true = false;  // at some time during the call
  for (raft::Index index = first; index <= ledger.commit_index() && !was_true; ++index) {
    const auto& servers = ledger.committed(index).members().servers;
    const auto server = std::ranges::find(servers, text, &raft::Server::address);
    was_true =
        chore == Chore::add ? server != servers.end() && server->votes : server == servers.end();
  }
  if (!was_true)
    stage.sim.violated("members",
                       fmt::format("{} n{} has succeeded, but no committed entry says so",
                                   chore == Chore::add ? "adding" : "removing", node + 1));
  co_return true;
}

// Each run has only some of them: a group whose members change all the time does little else.
std::vector<Chore> draw_chores(const Stage& stage, Draws& draws) {
  using enum Chore;
  std::vector<Chore> chores{back_up};
  if (draws.chance(1, 2)) chores.insert(chores.end(), {restart, restart});
  if (draws.chance(1, 2)) chores.insert(chores.end(), {lead, lead, lead});
  // A member that was out of the group can rightly be outvoted by copies of a divergent one.
  if (draws.chance(1, 2) && stage.sim.parameters().count("divergence") == 0)
    chores.insert(chores.end(), {remove, remove, add, add, add, add});
  if (draws.chance(1, 3) && stage.group.has_fixed_addresses()) chores.push_back(wipe);
  if (draws.chance(1, 3) && sim::enabled_faults(stage.sim.scenario()).has(FaultKind::clock_step))
    chores.insert(chores.end(), {set_clock, set_clock});
  return chores;
}

Task<void> do_chores(Env& env, ClientBase* client, Administration* all) {
  using std::chrono::milliseconds;
  const Stage& stage = *all->stage;
  Draws draws = env.random.stream("administrator");
  const std::vector<Chore> chores = draw_chores(stage, draws);
  const Duration longest_pause = milliseconds(draws.between(100, 1000));
  for (;;) {
    const Result<void> slept =
        co_await env.clock.sleep_for(draws.between(Duration(0), longest_pause));
    if (!slept || stage.sim.healed()) co_return;
    const Chore chore = chores[draws.below(chores.size())];
    const std::size_t node = draws.below(stage.group.count());
    if (chore == Chore::back_up) {
      const bool is_interrupted = draws.chance(1, 4);
      co_await back_up(client, all, is_interrupted);
    } else if (chore == Chore::restart) {
      stage.group.restart(draws.chance(1, 2) ? stage.checks.latest_leader() : node,
                          draws.between(Duration(0), longest_pause / 3));
    } else if (chore == Chore::wipe) {
      stage.group.replace(node);
    } else if (chore == Chore::set_clock) {
      set_wrong_clock(stage, draws.chance(1, 2) ? stage.checks.latest_leader() : node, draws);
    } else {
      co_await change_members(client, all, chore, node);
    }
  }
}

Task<void> administer(Env& env, Administration* all) {
  const Stage& stage = *all->stage;
  ClientBase client(env, stage.referee.subject(false).type.name, stage.group.client_addresses(),
                    stage.group.client_options());
  Scope scope(env.executor);
  scope.spawn(client.run());
  co_await do_chores(env, &client, all);
  // Twice, because a removal could still be on its way.
  for (int complete = 0; complete < 2;) {
    const Result<void> slept = co_await env.clock.sleep_for(stage.group.options(0).heartbeat);
    if (!slept) break;
    if (!stage.is_calm()) continue;
    ++complete;
    for (const std::size_t node : stage.group.healthy()) {
      const bool is_member = co_await change_members(&client, all, Chore::add, node);
      if (!is_member) complete = 0;
    }
    all->is_done = complete == 2;
  }
  co_await scope.join();
}

}  // namespace

Task<std::string> check_snapshot(Referee* referee, store::ServerFiles* files) {
  if (files->snapshot().last_included.index == 0) co_return std::string();
  Result<store::SnapshotReader> reader = co_await files->read_snapshot();
  if (!reader) co_return "snapshot cannot be opened: " + error_name(reader.error());
  State state = new_state(*referee);
  const std::string complaint = co_await load_snapshot(&*reader, &state);
  if (!complaint.empty()) co_return "snapshot " + complaint;
  check_watched(state.machine());
  co_return std::string();
}

sim::Condition add_administrator(const Stage& stage) {
  auto& all = stage.sim.keep<Administration>(&stage);
  stage.sim.add_client("administrator", [&all](Env& env) { return administer(env, &all); });
  stage.sim.at_heal([&stage, &all] {
    if (stage.sim.parameters().count("restores") == 0 || all.last_backup.empty() ||
        stage.has_divergence || !stage.is_alone())
      return;
    const Duration after =
        stage.sim.random().stream("restore").between(Duration(1), stage.group.request_time() / 3);
    stage.group.restore(all.last_backup, all.steps_of_backup, after);
  });
  stage.sim.counter("restores",
                    [&stage] { return std::uint64_t{stage.group.is_restored() ? 1U : 0U}; });
  stage.sim.counter("changes of the members", [&all] { return all.changes; });
  stage.sim.counter("backups", [&all] { return all.backups; });
  return [&all] { return all.is_done; };
}

}  // namespace piccolo::replication::detail
