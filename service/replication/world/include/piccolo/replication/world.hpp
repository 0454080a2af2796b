#pragma once

// A ready-made simulation test for a replicated state machine. It includes
// <piccolo/replication.hpp> and <piccolo/testing.hpp>. Link piccolo::replication_world.
//
//   replication::Request<Bank> workload(Draws& draws);  // chooses the next command or query
//   bool keeps_money(const Bank& bank);                 // the invariant
//
//   int main(int argc, char** argv) {
//     return sim::run(argc, argv, replication::world<Bank>(&workload, &keeps_money));
//   }
//
// The world has members, clients and an administrator under all faults. Besides the checks of
// consensus, it finds an `apply` that is not deterministic, a member of the struct that snapshots
// leave out, a broken invariant, and a new version that cannot take over from the old one.
// docs/reference/replication-testing.md lists the checks.
//
// This is a main header, so it may gain names in later releases.

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/replication.hpp"
#include "piccolo/replication/detail/subject.hpp"
#include "piccolo/testing.hpp"

namespace piccolo::replication {

// Lets checks of your own see the group of a run. It is valid as long as the run, and can be
// copied.
template <StateMachine M>
class SimulatedGroup {
 public:
  explicit SimulatedGroup(const detail::AnyGroup& group) noexcept : group_(&group) {}

  // The state after everything that any member has executed. Call it within the run.
  const M& state() const { return detail::state_in<M>(group_->latest()); }
  // The condition must come true after the faults, once the world's clients have finished. Unlike
  // `Simulation::eventually`, it allows for runs that end without a majority.
  void eventually(std::string name, sim::Condition comes_true, sim::State state = nullptr) const {
    group_->eventually(std::move(name), std::move(comes_true), std::move(state));
  }

 private:
  const detail::AnyGroup* group_;
};

// The optional parts of a world.
template <StateMachine M>
struct Extras {
  // Every member gets a copy of it.
  LeaderTask<M> leader_task = nullptr;
  // Adds clients and checks of your own to each run, such as a receiver for the leader task.
  std::function<void(sim::Simulation&, SimulatedGroup<M>)> build = nullptr;
};

namespace detail {

template <class M>
Subject with_extras(Subject subject, const Extras<M>& extras) {
  subject.type = detail::type_with<M>(extras.leader_task);
  if (!extras.build) return subject;
  subject.build = [build = extras.build](sim::Simulation& sim, const AnyGroup& group) {
    build(sim, SimulatedGroup<M>(group));
  };
  return subject;
}

}  // namespace detail

// Builds a world that tests a state machine under faults.
//
// `workload` takes a `Draws&`, and optionally the latest state as a `const M&`. It returns a
// `Request<M>`. `invariant` takes a `const M&`, and optionally a `const Context&`, and is called
// after each command and each timer. It returns either a `bool`, or a string that is empty if the
// invariant holds and otherwise says what is wrong. Neither may keep anything from one call to the
// next.
template <StateMachine M, class Workload, class Invariant>
sim::WorldDescription world(Workload workload, Invariant invariant) {
  return detail::make_world(detail::subject_of<M>(std::move(workload), std::move(invariant)),
                            std::nullopt);
}

template <StateMachine M, class Workload, class Invariant>
sim::WorldDescription world(Workload workload, Invariant invariant, const Extras<M>& extras) {
  return detail::make_world(
      detail::with_extras(detail::subject_of<M>(std::move(workload), std::move(invariant)), extras),
      std::nullopt);
}

// Builds a world that tests a rolling upgrade from `Old` to `New`.
//
// The members begin with the old version, and are upgraded one by one during the faults. Clients of
// both versions are active, each with its own workload. The invariant is that of the new version.
// `extras` are those of the new version, and `old_task` is the leader task of the old one.
template <StateMachine Old, StateMachine New, class OldWorkload, class Workload, class Invariant>
sim::WorldDescription upgrade_world(OldWorkload old_workload, Workload workload,
                                    Invariant invariant, const Extras<New>& extras,
                                    LeaderTask<Old> old_task = nullptr) {
  static_assert(std::string_view(Old::name) == std::string_view(New::name),
                "both versions of a state machine must have the same `name`");
  static_assert(
      detail::version_of<Old>() < detail::version_of<New>(),
      "the new state machine needs a higher `static constexpr int version` than the old one");
  detail::Subject old =
      detail::subject_of<Old>(std::move(old_workload), [](const Old&) { return true; });
  old.type = detail::type_with<Old>(std::move(old_task));
  return detail::make_world(
      detail::with_extras(detail::subject_of<New>(std::move(workload), std::move(invariant)),
                          extras),
      std::move(old));
}

template <StateMachine Old, StateMachine New, class OldWorkload, class Workload, class Invariant>
sim::WorldDescription upgrade_world(OldWorkload old_workload, Workload workload,
                                    Invariant invariant) {
  return replication::upgrade_world<Old, New>(std::move(old_workload), std::move(workload),
                                              std::move(invariant), Extras<New>());
}

// These two are for clients of your own, which you add in `Extras::build`:
//
//   sim.add_client("mine", [members = replication::members_of(sim)](Env& env) { ... });
//
// The first returns the hosts of the members with their client ports. The second has a certificate
// if the run uses TLS.
std::vector<HostPort> members_of(sim::Simulation& sim);
ClientOptions client_options_of(sim::Simulation& sim);

}  // namespace piccolo::replication
