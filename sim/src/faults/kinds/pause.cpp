// A process stops running for a while, or one thread of an existing program does. Its kernel
// continues.

#include "faults/rules.hpp"

namespace piccolo {
namespace {

Injected inject_pause(World& world, const Fault& fault) {
  if (fault.form == PauseForm::of_process) return inject_on_subject<Pause>(world, fault);
  return {world.inject(
      detail::Stall{fault.subjects[0], static_cast<std::uint64_t>(fault.amount), fault.lasting})};
}

}  // namespace

const FaultRules pause_rules{.kind = FaultKind::pause,
                             .needs = "a node that waits for something while it is paused",
                             .forms = {"pause {process} for {for}",
                                       "stall a thread of {process} after call #{nth} for {for}"},
                             .draw = draw_one_process,
                             .inject = inject_pause,
                             .traced = Traced::process,
                             .claims = first_subject,
                             .takes_clients = true};

}  // namespace piccolo
