// Faults of a host's disk. Their effects are in disk/sim_storage.cpp and disk/host_disk.cpp.

#include <list>
#include <string>
#include <utility>

#include "process_instance.hpp"

namespace piccolo {
namespace {

void resume_disk(WorldImpl& world, HostId host) {
  for (Process& process : world.host(host).processes) {
    if (process.alive) process.alive->storage.resume();
  }
}

InjectedFault add_file_fault(WorldImpl& world, FaultKind kind, HostId host, FileFault fault) {
  std::list<FileFault>& active = world.host(host).file_faults.active;
  const auto added = active.insert(active.end(), std::move(fault));
  return world.lasting_fault(kind, host, added->effect.slower.count(),
                             [&world, &active, host, added] {
                               if (added->effect.stalled > 0) resume_disk(world, host);
                               active.erase(added);
                             });
}

// One more fault of a kind that `DiskFaults` counts.
InjectedFault count(WorldImpl& world, FaultKind kind, HostId host,
                    std::uint32_t DiskFaults::* active, const std::string& files = {}) {
  if (!files.empty()) {
    DiskFaults effect;
    effect.*active = 1;
    return add_file_fault(world, kind, host, {files, effect});
  }
  std::uint32_t& faults = world.host(host).disk_faults.*active;
  ++faults;
  return world.lasting_fault(kind, host, 0, [&faults] { --faults; });
}

}  // namespace

InjectedFault SlowDisk::apply(WorldImpl& world) const {
  if (!files.empty()) {
    DiskFaults effect;
    effect.slower = by;
    return add_file_fault(world, kind, host, {files, effect});
  }
  Duration& slower = world.host(host).disk_faults.slower;
  slower += by;
  return world.lasting_fault(kind, host, by.count(), [&slower, by = by] { slower -= by; });
}

InjectedFault StalledDisk::apply(WorldImpl& world) const {
  if (!files.empty()) return count(world, kind, host, &DiskFaults::stalled, files);
  Host& target = world.host(host);
  if (target.disk_faults.stalled++ == 0) target.disk_faults.stalled_since = world.now;
  return world.lasting_fault(kind, host, 0, [&world, &target] {
    if (--target.disk_faults.stalled == 0) resume_disk(world, target.id);
  });
}

InjectedFault DiskError::apply(WorldImpl& world) const {
  return count(world, kind, host,
               of == Of::writes ? &DiskFaults::failing_writes : &DiskFaults::failing_syncs, files);
}

InjectedFault ReadError::apply(WorldImpl& world) const {
  return count(world, kind, host, &DiskFaults::failing_reads, files);
}

InjectedFault FullDisk::apply(WorldImpl& world) const {
  if (const auto& files = world.host(host).files) files->space.spare = free_pages;
  return count(world, kind, host, &DiskFaults::full);
}

InjectedFault TornWrites::apply(WorldImpl& world) const {
  return count(world, kind, host, &DiskFaults::tearing);
}

InjectedFault MisdirectedWrites::apply(WorldImpl& world) const {
  return count(world, kind, host, &DiskFaults::misdirecting, files);
}

InjectedFault IgnoredSyncs::apply(WorldImpl& world) const {
  return count(world, kind, host, &DiskFaults::ignoring_syncs, files);
}

void BitFlip::apply(WorldImpl& world) const {
  const auto& volume = world.process(process).files;
  const auto flipped = volume == nullptr ? std::nullopt : volume->flip_bit(pick, files);
  if (flipped) world.fault_begins(kind, process, 0);
  const std::string what = flipped.value_or("none, because there is no such file with content");
  world.observe([&](Observer& observer) { observer.disk_damaged(process, what); });
}

InjectedFault NewDisk::apply(WorldImpl& world) const {
  Host& target = world.host(host);
  if (!target.up) return {};
  for (Process& process : target.processes) {
    if (process.alive) world.end(process, true);
    if (process.files != nullptr) world.took_effect(kind, {process.host});
    process.files = nullptr;
  }
  target.files = nullptr;
  target.states.clear();
  if (target.recreation != nullptr) target.recreation->first_files = nullptr;
  return world.lasting_fault(kind, host, 0, [&world, host = host] {
    for (Process& process : world.host(host).processes) {
      if (process.autostarts) world.start(process);
    }
  });
}

}  // namespace piccolo
