// Faults of a host's disk.

#include "faults/rules.hpp"

namespace piccolo {
namespace {

// {host} is the only subject, and the form is drawn as well.
template <std::uint8_t forms>
void draw_form(Fault& fault, const FaultScene& scene, Draws& draws) {
  draw_one_disk(fault, scene, draws);
  fault.form = static_cast<std::uint8_t>(draws.below(forms));
}

void draw_slow_disk(Fault& fault, const FaultScene& scene, Draws& draws) {
  draw_form<2>(fault, scene, draws);
  if (fault.form == SlowDiskForm::slow) {
    fault.by = draws.between(std::chrono::milliseconds(1), std::chrono::milliseconds(500));
  }
}

Injected inject_slow_disk(World& world, const Fault& fault) {
  const HostId host = fault.subjects[0];
  if (fault.form == SlowDiskForm::slow)
    return {world.inject(SlowDisk{host, fault.by, fault.files})};
  return {world.inject(StalledDisk{host, fault.files})};
}

Injected inject_disk_error(World& world, const Fault& fault) {
  const auto of =
      fault.form == DiskErrorForm::writes ? DiskError::Of::writes : DiskError::Of::syncs;
  return {world.inject(DiskError{fault.subjects[0], of, fault.files})};
}

void draw_full_disk(Fault& fault, const FaultScene& scene, Draws& draws) {
  draw_form<2>(fault, scene, draws);
  if (fault.form == FullDiskForm::some_pages) fault.pick = draw_free_pages(draws);
}

Injected inject_full_disk(World& world, const Fault& fault) {
  return {world.inject(FullDisk{fault.subjects[0], fault.pick})};
}

void draw_damage(Fault& fault, const FaultScene& scene, Draws& draws) {
  fault.form = static_cast<std::uint8_t>(draws.below(2));
  if (fault.form == 1) return draw_one_host(fault, scene, draws);
  draw_one_process(fault, scene, draws);
  // It selects the file, the byte and the bit. Files that somebody names can be large.
  fault.pick = draws.below(fault.files.empty() ? 1'000'000 : 1'000'000'000'000);
}

Injected inject_damage(World& world, const Fault& fault) {
  if (fault.form == 1) return inject_on_files<MisdirectedWrites>(world, fault);
  world.inject(BitFlip{fault.subjects[0], fault.pick, fault.files});
  return {};
}

}  // namespace

const FaultRules slow_disk_rules{
    .kind = FaultKind::slow_disk,
    .needs = "a node that uses its files",
    .forms = {"slow the disk of {host} by {by} for {for}", "stall the disk of {host} for {for}"},
    .draw = draw_slow_disk,
    .inject = inject_slow_disk,
    .usual = Usual::with_storage,
    .takes_files = true};

const FaultRules disk_error_rules{
    .kind = FaultKind::disk_error,
    .needs = "a node that writes or syncs files",
    .forms = {"fail writes to the disk of {host} for {for}", "fail syncs on {host} for {for}"},
    .draw = draw_form<2>,
    .inject = inject_disk_error,
    .usual = Usual::with_storage,
    .takes_files = true};

const FaultRules full_disk_rules{
    .kind = FaultKind::full_disk,
    .needs = "a node that creates or extends files",
    .forms = {"fill the disk of {host} for {for}",
              "leave {pick} free pages on the disk of {host} for {for}"},
    .draw = draw_full_disk,
    .inject = inject_full_disk,
    .usual = Usual::with_storage};

const FaultRules torn_write_rules{
    .kind = FaultKind::torn_write,
    .needs = "a power loss of a host with changes that are not synced",
    .forms = {"tear writes on {host} for {for}"},
    .draw = draw_one_host,
    .inject = inject_on_subject<TornWrites>,
    .usual = Usual::with_storage};

const FaultRules damage_rules{
    .kind = FaultKind::damage,
    .needs = "a node that reads what it wrote to a file",
    .forms = {"flip a bit in a file of {process} #{pick}", "misdirect writes on {host} for {for}"},
    .draw = draw_damage,
    .inject = inject_damage,
    .usual = Usual::by_name,
    .takes_files = true,
    .leaves_damage = true};

const FaultRules new_disk_rules{.kind = FaultKind::new_disk,
                                .needs = "a node that has files",
                                .forms = {"replace the disk of {host}, back in {for}"},
                                .draw = draw_one_host,
                                .inject = inject_on_subject<NewDisk>,
                                .claims = first_subject,
                                .usual = Usual::by_name,
                                .leaves_damage = true};

const FaultRules ignored_sync_rules{.kind = FaultKind::ignored_sync,
                                    .needs = "a node that syncs files",
                                    .forms = {"ignore syncs on {host} for {for}"},
                                    .draw = draw_one_host,
                                    .inject = inject_on_files<IgnoredSyncs>,
                                    .usual = Usual::by_name,
                                    .takes_files = true,
                                    .leaves_damage = true};

const FaultRules read_error_rules{.kind = FaultKind::read_error,
                                  .needs = "a node that reads files",
                                  .forms = {"fail reads from the disk of {host} for {for}"},
                                  .draw = draw_one_host,
                                  .inject = inject_on_files<ReadError>,
                                  .usual = Usual::by_name,
                                  .takes_files = true};

}  // namespace piccolo
