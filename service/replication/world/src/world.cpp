// Puts the world together, and says what must be true again after the faults.

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <memory>
#include <utility>

#include "actors.hpp"
#include "piccolo/node/store/election_text.hpp"
#include "piccolo/replication/detail/subject.hpp"

namespace piccolo::replication::detail {
namespace {

struct Subjects {
  Subject current;
  std::optional<Subject> old;
};

// If the states differ, each member must have noticed it. One with views can leave out the last
// comparison.
std::string unnoticed_divergence(const Stage& stage) {
  const Group& group = stage.group;
  if (!stage.has_divergence || group.healthy().size() < group.count() ||
      stage.referee.subject(false).type.applies_during_snapshot)
    return {};
  for (std::size_t node = 0; node < group.count(); ++node) {
    const std::size_t next = (node + 1) % group.count();
    const std::optional<Status> status = group.status(node);
    if (status && group.is_divergent(node) != group.is_divergent(next) && !status->has_diverged)
      return fmt::format("n{} has not noticed that n{} has another state", node + 1, next + 1);
  }
  return {};
}

// The first healthy member that should be ready and up to date, but is not. Empty if there is none.
std::string laggard(const Stage& stage) {
  const Group& group = stage.group;
  const std::vector<std::size_t> healthy = group.healthy();
  const std::uint32_t version = stage.referee.subject(false).type.version;
  for (const std::size_t node : healthy) {
    if (!group.is_restored() && !group.gets_entries(node)) continue;
    if (!group.is_restored() && !stage.checks.is_current(node)) return stage.checks.describe();
    const std::optional<Status> status = group.status(node);
    const bool is_rightly_outvoted =
        group.is_divergent(node) == true && status->problem.contains("differs");
    if (!status || (!status->is_ready() && !is_rightly_outvoted))
      return fmt::format("n{} is not ready: {}", node + 1, status ? status->problem : "it is down");
    if (healthy.size() < group.count()) continue;
    if (status->version != version || status->format != newest_format)
      return fmt::format("n{} uses version {} and format {}, although all members know {} and {}",
                         node + 1, status->version, status->format, version, newest_format);
    if (!status->warning.empty()) return fmt::format("n{} {}", node + 1, status->warning);
  }
  return {};
}

// The user's programs are only known when the run begins.
void plan_divergence(Stage& stage, bool& is_any_outvoted) {
  sim::Simulation& sim = stage.sim;
  const bool has_upgrade = stage.has_old || sim.parameters().count("old-format") > 0;
  if (sim.parameters().count("divergence") == 0 || stage.group.count() < 3 || has_upgrade) return;
  sim.world().at(sim.world().now(), [&sim, &stage, &is_any_outvoted] {
    if (!stage.is_alone()) return;
    Draws draws = sim.random().stream("divergence");
    const std::size_t node = draws.below(stage.group.count());
    const std::size_t step = draws.between(1, 20);
    sim.note(fmt::format("as a drill, the state of n{} will seem to differ from command {} on",
                         node + 1, step));
    stage.has_divergence = true;
    stage.referee.plan_divergence(node, step);
    stage.checks.on_outvoted = [&sim, &stage, &is_any_outvoted](std::size_t outvoted) {
      is_any_outvoted = true;
      if (stage.group.is_divergent(outvoted) == false)
        sim.violated("digests", fmt::format("n{} is outvoted, although its state is the right one",
                                            outvoted + 1));
    };
  });
}

// An outvoted member does not lead, so it is of no help if it alone has the latest entries.
sim::Condition hopelessness(Stage& stage, bool has_administrator) {
  bool& is_any_outvoted = stage.sim.keep<bool>(false);
  plan_divergence(stage, is_any_outvoted);
  stage.sim.counter("runs with an outvoted member",
                    [&is_any_outvoted] { return std::uint64_t{is_any_outvoted ? 1U : 0U}; });
  return [&stage, &is_any_outvoted,
          lacks_majority = stage.group.lacks_majority(true, has_administrator)] {
    const Group& group = stage.group;
    if (group.awaits_restore() || group.is_restored()) return false;
    const bool lacks_members =
        group.healthy().size() < group.count() || !stage.checks.ledger().lost.empty();
    return lacks_majority() || (is_any_outvoted && lacks_members);
  };
}

void watch_group(const Stage& stage) {
  sim::Simulation& sim = stage.sim;
  const sim::ConsensusChecks& checks = stage.checks;
  const Referee& referee = stage.referee;
  sim.role("leader", [&checks] {
    std::vector<ProcessId> leaders;
    if (checks.has_leader()) leaders.push_back(static_cast<ProcessId>(checks.latest_leader()));
    return leaders;
  });
  sim.progress([&referee] { return referee.acknowledged() + referee.reads(); });
  sim.describe_messages(&store::election_text, stage.group.options(0).address.port);
  sim.counter("commands acknowledged", [&referee] { return referee.acknowledged(); });
  sim.counter("commands with an unknown outcome", [&referee] { return referee.unknown(); });
  sim.counter("reads", [&referee] { return referee.reads(); });
  sim.counter("leaders", [&checks] { return checks.leaders(); });
  sim.counter("snapshots restored", [&checks] { return checks.restored(); });
  sim.counter("audits of a disk", [&checks] { return checks.audits(); });
  sim.counter("runs that end without a majority",
              [&stage] { return std::uint64_t{stage.is_hopeless() ? 1U : 0U}; });
  sim.require_in_some_run("no command was executed; the workload must return some commands",
                          [&referee] { return referee.acknowledged() > 0; });
  for (const char* const name : {"leader elected", "snapshot taken", "states compared"})
    sim.sometimes(name);
}

void build_world(sim::Simulation& sim, const Subjects& subjects) {
  const auto nodes = static_cast<std::size_t>(sim.parameters().count("nodes"));
  sim.set_stop_timeout(std::chrono::seconds(2));
  // Work on the whole state stalls a member. Each seed chooses for how long, up to this.
  sim.set_workers(4, std::chrono::milliseconds(50));
  auto& audited = sim.keep<Referee*>(nullptr);
  const sim::AuditedFiles files{std::string(subjects.current.type.name),
                                [&audited](store::ServerFiles* copy, std::uint64_t) {
                                  return check_snapshot(audited, copy);
                                }};
  auto& checks = sim.keep<sim::ConsensusChecks>(sim, nodes, files, false);
  auto& times = sim.keep<TimeChecks>(sim, checks, nodes);
  auto& referee = sim.keep<Referee>(sim, subjects.current, subjects.old ? &*subjects.old : nullptr,
                                    checks, times);
  audited = &referee;
  auto& group = sim.keep<Group>(sim, checks, referee, times, subjects.old.has_value());
  sim.healthy_subset(nodes / 2 + 1);
  sim.world().add_observer(checks);
  sim.world().add_observer(times);
  sim.world().add_observer(group);
  checks.ledger().on_commit = [&group](const sim::LoggedEntry& entry) { group.check(entry); };
  const bool has_administrator = sim.parameters().count("administrators") > 0;
  Stage& stage = sim.keep<Stage>(sim, checks, referee, group, subjects.old.has_value());
  stage.is_hopeless = hopelessness(stage, has_administrator);

  const sim::Condition are_served = add_clients(stage);
  const sim::Condition are_members =
      has_administrator ? add_administrator(stage) : [] { return true; };
  stage.own_processes = sim.world().process_count();
  const Duration within = group.recovery_time();
  sim.eventually("every client is served", within,
                 [&stage, are_served] { return are_served() || stage.is_hopeless(); });
  if (has_administrator)
    sim.eventually("all nodes are members", 2 * within,
                   [&stage, are_members] { return are_members() || stage.is_hopeless(); });
  sim.eventually(
      "all members catch up", 3 * within,
      [&stage, are_served, are_members] {
        return stage.is_hopeless() || (are_served() && are_members() && laggard(stage).empty() &&
                                       unnoticed_divergence(stage).empty());
      },
      [&stage] { return laggard(stage).empty() ? unnoticed_divergence(stage) : laggard(stage); });
  watch_group(stage);
  add_features(stage, [are_served, are_members] { return are_served() && are_members(); });
}

// A name for `--world`.
std::string world_name(std::string_view application) {
  std::string name;
  for (const char letter : application) {
    const auto code = static_cast<unsigned char>(letter);
    name += std::isalnum(code) != 0 ? static_cast<char>(std::tolower(code)) : '-';
  }
  return name;
}

}  // namespace

sim::WorldDescription make_world(Subject subject, std::optional<Subject> old) {
  using sim::Parameter;
  sim::WorldDescription world;
  world.name = world_name(subject.type.name) + (old ? "-upgrade" : "");
  world.about = old ? fmt::format("a rolling upgrade of {} from version {} to {}",
                                  subject.type.name, old->type.version, subject.type.version)
                    : fmt::format("the replicated service {} and its clients", subject.type.name);
  world.parameters = {
      Parameter::count("nodes", "Members of the group", 3, 1, 9)
          .drawn_from({3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 4, 2, 1}),
      Parameter::count("clients", "Clients", 3, 1, 16).drawn_from({2, 3, 4}),
      Parameter::count("administrators", "Clients that change the members", 1, 0, 1)
          .drawn_from({0, 1, 1}),
      Parameter::count("restores", "1: the administrator restores a backup after the faults", 0, 0,
                       1)
          .drawn_from({0, 0, 0, 1}),
      Parameter::count("divergence", "1: the state of one member seems to differ", 0, 0, 1)
          .drawn_from({0, 0, 0, 0, 0, 0, 0, 1}),
      Parameter::count("old-format", "1: the members begin with the format of Piccolo 0.6.0", 0, 0,
                       1)
          .drawn_from({0}),
      Parameter::count("audits", "1: also check what a power loss would leave on each disk", 1, 0,
                       1),
      Parameter::count("tls", "1: members and clients use TLS", 0, 0, 1)};
  world.duration = std::chrono::seconds(6);
  world.storage = true;
  // These only hit a minority of the hosts.
  world.faults.add(FaultKind::damage);
  world.faults.add(FaultKind::new_disk);
  world.build = [subjects = std::make_shared<const Subjects>(std::move(subject), std::move(old))](
                    sim::Simulation& sim) { build_world(sim, *subjects); };
  return world;
}

}  // namespace piccolo::replication::detail
