// A process is killed and restarted later.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules crash_rules{.kind = FaultKind::crash,
                             .needs = "a running node that has a stream or a datagram socket open",
                             .forms = {"kill {process}, restart in {for}"},
                             .draw = draw_one_process,
                             .inject = inject_on_subject<Crash>,
                             .traced = Traced::process,
                             .claims = first_subject,
                             .takes_clients = true};

}  // namespace piccolo
