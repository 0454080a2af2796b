// A host stops, and returns with a new address. A program that is configured with addresses
// cannot recover from it, so `all` only moves hosts that nobody calls.

#include "faults/rules.hpp"

namespace piccolo {

const FaultRules new_address_rules{.kind = FaultKind::new_address,
                                   .needs = "packets to the old address of a host",
                                   .forms = {"move {host} to a new address, back in {for}"},
                                   .draw = draw_one_host,
                                   .inject = inject_on_subject<NewAddress>,
                                   .claims = first_subject,
                                   .usual = Usual::by_name,
                                   .is_usual_for_programs = true};

}  // namespace piccolo
