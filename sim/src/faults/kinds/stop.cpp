// A node is asked to stop, and started again by run/clean_restarts.hpp.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules stop_rules{.kind = FaultKind::stop,
                            .needs = "a running node",
                            .forms = {"stop {process}, restart in {for}"},
                            .draw = draw_one_process,
                            .inject = inject_on_subject<detail::Stop>,
                            .traced = Traced::process,
                            .claims = first_subject};

}  // namespace piccolo
