// What timers, watches and leader tasks must achieve after the faults, and the user's own checks.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "actors.hpp"

namespace piccolo::replication::detail {
namespace {

class GroupOfUser final : public AnyGroup {
 public:
  GroupOfUser(const Stage& stage, sim::Condition is_at_rest)
      : stage_(stage), is_at_rest_(std::move(is_at_rest)) {}

  const AnyMachine& latest() const override {
    stage_.referee.begin();
    return stage_.referee.latest();
  }
  void eventually(std::string name, sim::Condition comes_true, sim::State state) const override {
    stage_.sim.eventually(
        std::move(name), 4 * stage_.group.recovery_time(),
        [this, condition = std::move(comes_true)] {
          return stage_.is_hopeless() || (is_at_rest_() && condition());
        },
        std::move(state));
  }

 private:
  const Stage& stage_;
  const sim::Condition is_at_rest_;
};

// The clients have finished, so only the leader's own entries can run the next timer. The run does
// not wait for one that is far away.
void check_timers(const Stage& stage, const GroupOfUser& group) {
  const Referee& referee = stage.referee;
  auto& awaited = stage.sim.keep<std::optional<Duration>>();
  group.eventually(
      "timers run",
      [&referee, &awaited] {
        const std::optional<Duration> next = referee.next_timer();
        if (!awaited) awaited = referee.elapsed() + std::chrono::seconds(2);
        return !next || *next > *awaited;
      },
      [&referee] {
        return fmt::format("the timer for {} has not run",
                           seconds_text(referee.next_timer().value_or(Duration(0))));
      });
  stage.sim.counter("timers", [&referee] { return referee.timers(); });
  stage.sim.expect_in_some_run(
      "no timer has run; a run lasts only seconds, so the workload needs shorter deadlines",
      [&referee] { return referee.timers() > 0; });
}

void check_watches(const Stage& stage, const GroupOfUser& group) {
  const Referee& referee = stage.referee;
  group.eventually(
      "watches are answered", [&referee] { return referee.answerable_watch().empty(); },
      [&referee] { return referee.answerable_watch(); });
  stage.sim.counter("watches answered", [&referee] { return referee.watches(); });
  stage.sim.expect_in_some_run("no watch was answered; the workload must return some that can be",
                               [&referee] { return referee.watches() > 0; });
}

bool leader_has_its_task(const Stage& stage) {
  return std::ranges::any_of(stage.group.healthy(), [&stage](std::size_t node) {
    const std::optional<Status> status = stage.group.status(node);
    const Subject& subject = stage.referee.subject(stage.group.runs_old_version(node));
    return status && status->role == "leader" &&
           (!subject.type.leader_task || stage.referee.has_leader_task(node));
  });
}

void check_leader_tasks(const Stage& stage, const GroupOfUser& group) {
  const Referee& referee = stage.referee;
  // A member that stays paused cannot end its task.
  const auto has_too_many = [&stage] {
    return stage.referee.leader_tasks() > 1 + stage.group.count() - stage.group.healthy().size();
  };
  group.eventually(
      "one leader task runs",
      [&stage, has_too_many] { return !has_too_many() && leader_has_its_task(stage); },
      [&referee, has_too_many]() -> std::string {
        if (!has_too_many()) return "no healthy member leads and runs the leader task of its term";
        return fmt::format(
            "{} leader tasks are running; a task must return when an await fails with "
            "`operation_canceled`",
            referee.leader_tasks());
      });
  stage.sim.counter("leader tasks", [&referee] { return referee.leader_tasks_begun(); });
}

}  // namespace

void add_features(const Stage& stage, const sim::Condition& is_at_rest) {
  const Subject& subject = stage.referee.subject(false);
  const auto& group = stage.sim.keep<GroupOfUser>(stage, is_at_rest);
  if (subject.type.timers_since != 0) check_timers(stage, group);
  if (std::ranges::any_of(subject.type.requests, &RequestType::is_watch))
    check_watches(stage, group);
  if (subject.type.leader_task) check_leader_tasks(stage, group);
  if (subject.build) subject.build(stage.sim, group);
}

}  // namespace piccolo::replication::detail
