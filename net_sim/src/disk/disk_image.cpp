#include "piccolo/net_sim/disk_image.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/net_sim/crash_states.hpp"
#include "piccolo/net_sim/detail/file_lookup.hpp"
#include "piccolo/net_sim/detail/outside_volumes.hpp"
#include "world_impl.hpp"

namespace piccolo {

struct DiskAccess {
  static std::shared_ptr<Volume>& files(World& world, HostId host) {
    return world.impl_->host(host).files;
  }
  static Host& host(World& world, HostId id) { return world.impl_->host(id); }
  static Process& process(World& world, ProcessId id) { return world.impl_->process(id); }
  static void remove_disk_if_off(World& world, HostId id) {
    Host& host = world.impl_->host(id);
    if (host.up) return;
    for (Process& each : world.impl_->processes) {
      if (each.files == host.files) each.files = nullptr;
    }
    host.files = nullptr;
    host.states.clear();
  }
};

void collect_stores(World& world, HostId host) {
  const auto& files = DiskAccess::files(world, host);
  if (files != nullptr && files->collect_stores) files->collect_stores();
}

void make_durable(World& world, HostId host) {
  collect_stores(world, host);
  if (const auto& files = DiskAccess::files(world, host)) files->make_durable();
}

DiskImage take_image(World& world, HostId host) {
  collect_stores(world, host);
  const auto& files = DiskAccess::files(world, host);
  if (files == nullptr || files->emulation == nullptr) return {};
  return {files->copy(Volume::SyncedFiles::copied)};
}

DiskImage take_image_of_process(World& world, ProcessId process) {
  const std::shared_ptr<Volume>& files = DiskAccess::process(world, process).files;
  if (files == nullptr || files->emulation != nullptr) return {};
  return {files->copy(Volume::SyncedFiles::copied)};
}

namespace {

void restore_volume(std::shared_ptr<Volume>& files, const DiskImage& image) {
  PICCOLO_ASSERT(files == nullptr, "an image can only be restored to a disk that was not used");
  if (image.volume == nullptr) return;
  files = image.volume->copy(Volume::SyncedFiles::copied);
  files->make_durable();
}

}  // namespace

void restore_image(World& world, HostId host, const DiskImage& image) {
  DiskAccess::remove_disk_if_off(world, host);
  restore_volume(DiskAccess::files(world, host), image);
}

void detail::note_first_start(World& world, HostId host) {
  if (const auto& recreation = DiskAccess::host(world, host).recreation)
    recreation->has_started = true;
}

void restore_image_of_process(World& world, ProcessId process, const DiskImage& image) {
  Process& target = DiskAccess::process(world, process);
  if (!DiskAccess::host(world, target.host).up) target.files = nullptr;
  restore_volume(target.files, image);
}

void watch_disk(World& world, HostId host, std::function<void(FileOperation)> watcher) {
  const auto& files = DiskAccess::files(world, host);
  PICCOLO_ASSERT(files != nullptr, "the host has no disk to watch yet");
  files->watcher = std::move(watcher);
}

detail::FoundFile detail::look_up_file(World& world, ProcessId process, std::string_view path) {
  const std::shared_ptr<Volume>& files = DiskAccess::process(world, process).files;
  if (files == nullptr) return {nullptr, std::string(path)};
  FoundFile found{files->root(), files->shown(std::string(path))};
  while (found.node != nullptr && !path.empty()) {
    const std::size_t end = std::min(path.find('/'), path.size());
    const auto entry = found.node->entries.find(path.substr(0, end));
    found.node = entry == found.node->entries.end() ? nullptr : entry->second;
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  if (found.node != nullptr && found.node->file == nullptr) found.node = nullptr;
  return found;
}

std::uint64_t memory_of(const DiskImage& image) {
  return image.volume == nullptr ? 0 : image.volume->memory();
}

PowerLossOutcome after_power_loss(const DiskImage& image, TimePoint now, FileSystem file_system,
                                  const ChooseLoss& choose, bool tears) {
  if (image.volume == nullptr) return {};
  const std::shared_ptr<Volume> left = image.volume->copy(Volume::SyncedFiles::shared);
  Undoing undoing(choose, tears, file_system, now);
  left->lose_power(undoing);
  return {{left},
          std::move(undoing.lost_changes),
          std::move(undoing.losses),
          std::move(undoing.posix_only)};
}

}  // namespace piccolo
