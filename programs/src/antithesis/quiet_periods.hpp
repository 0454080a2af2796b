#pragma once

// Obeys the program of `ANTITHESIS_STOP_FAULTS` (phases/commands.cpp): it ends all faults, and none
// begins for as many seconds as its argument says.

#include <cstdint>

#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class QuietPeriods final : public Observer {
 public:
  // The simulation must outlive this.
  explicit QuietPeriods(sim::Simulation& simulation) : simulation_(simulation) {
    simulation.world().add_observer(*this);
  }

 private:
  void program_wrote(ProcessId process, const ProgramLine& line) override;

  sim::Simulation& simulation_;
  std::uint64_t count_ = 0;
};

}  // namespace piccolo::programs
