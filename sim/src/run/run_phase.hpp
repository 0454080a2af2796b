#pragma once

#include <cstdint>

namespace piccolo::sim {

// In their order. Only run_phases.cpp advances the phase.
enum class RunPhase : std::uint8_t {
  build,
  setup,    // only with `Simulation::set_up`; time stays at 0
  warm_up,  // the first part of the fault phase, in which faults wait until the system works
  faults,
  recovery,  // until all `eventually` conditions are met
  shutdown,  // programs are asked to stop; invariants are no longer checked
};

}  // namespace piccolo::sim
