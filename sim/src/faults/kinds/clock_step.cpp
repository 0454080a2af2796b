// The wall clock of a host jumps forwards or backwards, and keeps the difference.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules clock_step_rules{
    .kind = FaultKind::clock_step,
    .needs = "a program that reads the wall clock",
    .forms = {"step the wall clock of {end} by {step}"},
    .draw =
        [](Fault& fault, const FaultScene& scene, Draws& draws) {
          draw_one_host(fault, scene, draws);
          // From a leap second to a wrong time zone, and more.
          Duration most = std::chrono::milliseconds(10);
          for (std::uint64_t step = draws.below(6); step > 0; --step) most *= 30;
          fault.by = draws.between(most / 10, most);
          if (draws.chance(1, 2)) fault.by = -fault.by;
        },
    .inject = [](World& world, const Fault& fault) -> Injected {
      world.inject(ClockStep{fault.subjects[0], fault.by});
      return {};
    },
    .complain = [](const Fault& fault, const FaultScene&) -> std::string {
      return fault.by.count() == 0 ? "a step of 0s has no effect; use a time such as 3s or -3s"
                                   : "";
    }};

}  // namespace piccolo
