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

#include <utility>
#include <vector>

#include "piccolo/replication.hpp"
#include "piccolo/replication/detail/subject.hpp"
#include "piccolo/testing.hpp"

namespace piccolo::replication {

// Builds a world that tests a state machine under faults.
//
// `workload` takes a `Draws&`, and optionally the latest state as a `const M&`. It returns a
// `Request<M>`. `invariant` takes a `const M&`, and is called after each command. It returns either
// a `bool`, or a string that is empty if the invariant holds and otherwise says what is wrong.
// Neither may keep anything from one call to the next.
template <StateMachine M, class Workload, class Invariant>
sim::WorldDescription world(Workload workload, Invariant invariant) {
  return detail::make_world(detail::subject_of<M>(std::move(workload), std::move(invariant)),
                            std::nullopt);
}

// Builds a world that tests a rolling upgrade from `Old` to `New`.
//
// The members begin with the old version, and are upgraded one by one during the faults. Clients of
// both versions are active, each with its own workload. The invariant is that of the new version.
template <StateMachine Old, StateMachine New, class OldWorkload, class Workload, class Invariant>
sim::WorldDescription upgrade_world(OldWorkload old_workload, Workload workload,
                                    Invariant invariant) {
  static_assert(std::string_view(Old::name) == std::string_view(New::name),
                "both versions of a state machine must have the same `name`");
  static_assert(
      detail::version_of<Old>() < detail::version_of<New>(),
      "the new state machine needs a higher `static constexpr int version` than the old one");
  return detail::make_world(
      detail::subject_of<New>(std::move(workload), std::move(invariant)),
      detail::subject_of<Old>(std::move(old_workload), [](const Old&) { return true; }));
}

// These two are for clients of your own, which you add after the world's `build` has run:
//
//   world.build = [group = world.build](sim::Simulation& sim) {
//     group(sim);
//     sim.add_client("mine", [members = replication::members_of(sim)](Env& env) { ... });
//   };
//
// The first returns the hosts of the members with their client ports. The second has a certificate
// if the run uses TLS.
std::vector<HostPort> members_of(sim::Simulation& sim);
ClientOptions client_options_of(sim::Simulation& sim);

}  // namespace piccolo::replication
