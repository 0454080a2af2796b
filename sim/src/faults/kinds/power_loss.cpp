// A host loses power. When it has power again, all its processes are restarted.

#include "faults/rules.hpp"

namespace piccolo {
namespace {

// `pick` is `PowerLoss::may_undo`.
Injected inject_power_loss(World& world, const Fault& fault) {
  const HostId host = fault.subjects[0];
  InjectedFault tearing;
  if (PowerLossForm::tears(fault.form)) tearing = world.inject(TornWrites{host});
  PowerLoss loss{.host = host, .files = fault.files};
  if (has_value(fault, "{undo}") || fault.form == PowerLossForm::undoing_nothing)
    loss.may_undo = fault.pick;
  if (fault.form == PowerLossForm::undoing_all) loss.extent = PowerLoss::Extent::all;
  if (fault.form == PowerLossForm::undoing_pages) loss.extent = PowerLoss::Extent::pages;
  if (fault.form == PowerLossForm::undoing_contents) loss.extent = PowerLoss::Extent::contents;
  return {world.inject(loss)};
}

}  // namespace

const FaultRules power_loss_rules{
    .kind = FaultKind::power_loss,
    .needs = "packets to a host that has no power, or changes of files that are not synced",
    .forms = {"power off {host}, back in {for}", "power off {host}, back in {for}, losing #{undo}",
              "power off {host}, back in {for}, losing nothing",
              "power off {host}, back in {for}, tearing pages",
              "power off {host}, back in {for}, tearing pages, losing #{undo}",
              "power off {host}, back in {for}, losing unsynced data",
              "power off {host}, back in {for}, losing unsynced pages",
              "power off {host}, back in {for}, losing unsynced contents"},
    .draw = draw_one_host,
    .inject = inject_power_loss,
    .claims = first_subject};

}  // namespace piccolo
