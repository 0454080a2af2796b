// A host and all its processes stop without sending anything. The host returns without any memory
// of its connections.

#include <utility>

#include "process_instance.hpp"

namespace piccolo {
namespace {

// A power loss undoes changes of files that were not synced.
void lose_changes(WorldImpl& world, Process& process, const Host& host, const PowerLoss& fault) {
  const Random random = world.random.child("power loss", process.id).child("boot", host.boots);
  const DiskFaults& faults = host.disk_faults;
  const FileSystem file_system = world.options.file_system.value_or(
      process.files->is_of_host() ? FileSystem::ext4_xfs : FileSystem::posix);
  Undoing undoing(random, faults.tearing > 0, fault.may_undo, file_system,
                  faults.stalled > 0 ? faults.stalled_since : world.now);
  if (fault.extent != PowerLoss::Extent::random)
    undoing.choose_all(fault.extent != PowerLoss::Extent::all,
                       fault.extent == PowerLoss::Extent::pages);
  process.files->lose_power(undoing, fault.files);
  constexpr std::size_t most_lines = 20;
  for (const std::string& loss : undoing.posix_only) {
    if (world.posix_only_losses.size() == most_lines) break;
    world.posix_only_losses.push_back(host.name + ": " + loss);
  }
  world.took_effect(FaultKind::power_loss, {host.id}, undoing.losses.size());
  world.took_effect(FaultKind::torn_write, {host.id}, undoing.torn);
  for (const std::string& loss : undoing.losses) {
    world.observe([&](Observer& observer) { observer.disk_lost(process.id, loss); });
  }
}

}  // namespace

InjectedFault PowerLoss::apply(WorldImpl& world) const {
  Host& target = world.host(host);
  if (!target.up) return {};
  ++world.faults[kind].injected;
  world.switch_off(target, kind);
  bool lost_shared_files = false;
  for (Process& process : target.processes) {
    if (process.files == nullptr) continue;
    if (process.files == target.files && std::exchange(lost_shared_files, true)) continue;
    lose_changes(world, process, target, *this);
  }
  return world.handle([&world, &target, boots = target.boots] {
    if (target.boots == boots) world.boot(target);
  });
}

}  // namespace piccolo
