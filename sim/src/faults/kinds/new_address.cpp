// A host stops, and returns with a new address. A program that is configured with addresses
// cannot recover from it, so `all` only moves hosts that nobody calls. The family `moves` has the
// other forms.

#include <algorithm>

#include "faults/rules.hpp"

namespace piccolo {
namespace {

std::string complaint_about_new_address(const Fault& fault, const FaultScene& scene) {
  const std::uint32_t host = fault.subjects[0];
  if (std::ranges::count(scene.fixed_addresses, host) == 0) return {};
  return "`" + scene.hosts[host] + "` has a fixed address; move another host, or remove `address`";
}

}  // namespace

const FaultRules new_address_rules{
    .kind = FaultKind::new_address,
    .needs =
        "packets to the old address of a host, or for `moves` an untrusted server that its callers "
        "find by name",
    .forms = {"move {host} to a new address, back in {for}",
              "move {host} to a new address, back in {for}, if it is found by name",
              "move {host} to a new address abruptly, back in {for}, if it is found by name"},
    .draw = draw_one_host,
    .inject = [](World& world, const Fault& fault) -> Injected {
      return {world.inject(NewAddress{fault.subjects[0], fault.form == MoveForm::orderly})};
    },
    .claims = first_subject,
    .complain = complaint_about_new_address,
    .usual = Usual::by_name,
    .is_usual_for_programs = true,
    .spares_some_hosts = true};

}  // namespace piccolo
