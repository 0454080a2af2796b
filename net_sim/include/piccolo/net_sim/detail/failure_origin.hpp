#pragma once

#include <cstdint>

namespace piccolo::detail {

// What has found a failure. The name of an invariant does not tell: a user can choose any.
enum class FailureOrigin : std::uint8_t {
  check,  // of the user, of the world or of the simulated kernel
  exception,
  assertion,        // of a test framework
  program_crash,    // of an executable
  iteration_limit,  // `Scenario::events_max`
  unfinished,       // a limit of the simulator: the run has neither passed nor failed
  worker_crash,     // the run has ended the process of the simulator
  worker_hang,
  determinism_check,
};

}  // namespace piccolo::detail
