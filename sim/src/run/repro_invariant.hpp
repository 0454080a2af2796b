#pragma once

// Older repro files call the crash of an executable `exception`. Tests compare the
// invariant of a run with that of its file, so the runs of such a file keep that name.

#include <string>

#include "piccolo/sim/scenario.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {

// The name that the file has, or would have, for the invariant of this violation.
inline std::string invariant_in(const Repro& repro, const Violation& violation) {
  const bool is_crash = is_from(violation, Failure::Origin::program_crash);
  return is_crash && repro.invariant == "exception" ? repro.invariant : violation.invariant;
}

// Whether this is the failure of a repro file that was shrunk to the end. It needs all its faults.
inline bool is_shrunk_failure(const Scenario& scenario, std::uint64_t seed,
                              const Violation& violation) {
  const auto& repro = scenario.repro;
  return repro && scenario.listed && !repro->is_cut_short && repro->seed == seed &&
         repro->invariant == violation.invariant;
}

}  // namespace piccolo::sim
