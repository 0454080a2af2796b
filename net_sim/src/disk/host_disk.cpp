#include "piccolo/net_sim/host_disk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <new>
#include <system_error>
#include <utility>

#include "disk/volume.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/timer.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "piccolo/net_sim/detail/simulator_limit.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

using Reported = FileOperation::Kind;

ProcessInstance& disk_user(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder();
}

DiskFile::Pages pages_of(HostDisk::Extent extent) noexcept {
  constexpr std::uint64_t page = HostDisk::page_bytes;
  return {extent.begin / page, (extent.end + page - 1) / page};
}

std::uint64_t pages_within(const detail::HostLimits& limits, bool is_in_memory) noexcept {
  return (is_in_memory ? limits.memory / 2 : limits.disk_size) / HostDisk::page_bytes;
}

// Whether a fault of this kind is in place. Then it counts as observed.
bool observes(Env& env, std::uint32_t DiskFaults::* active, FaultKind kind) noexcept {
  ProcessInstance& user = disk_user(env);
  if (user.host.disk_faults.*active == 0) return false;
  user.world.took_effect(kind,
                         {.host = user.host.id, .is_sync = active == &DiskFaults::failing_syncs});
  return true;
}

class DiskOperation;

struct DiskCall {
  using operation_type = DiskOperation;
  ProcessInstance* user;
  StorageRequest* request;
  const HostDisk::Effect* effect;
  std::uint64_t unsynced_bytes;
};

class DiskOperation final : public BasicOperation<DiskOperation, std::int64_t>, private Timer {
 public:
  explicit DiskOperation(const DiskCall& call) noexcept : call_(call), user_(*call.user) {}
  ~DiskOperation() { abandon(); }

  void start() {
    const OnFile faults(user_, call_.request->path);
    user_.storage.begin(*this, *call_.request, call_.unsynced_bytes);
  }
  void forget() noexcept {
    if (user_.storage.interrupt(*this, *call_.request)) perform();
  }

 private:
  void fire() noexcept override {
    if (!user_.storage.hold_back(*this, call_.request->path)) finish(perform());
  }

  std::int64_t try_effect() {
    try {
      return (*call_.effect)(*call_.request);
    } catch (const std::bad_alloc&) {
      user_.world.fail({detail::FailureOrigin::unfinished}, detail::simulator_limit,
                       "the simulator has no memory left for the disks of the hosts; raise `ulimit "
                       "-d`, or lower `disk_size`");
      return -ENOMEM;
    }
  }

  std::int64_t perform() {
    using Kind = StorageRequest::Kind;
    StorageRequest& request = *call_.request;
    const OnFile faults(user_, request.path);
    const std::int64_t result = try_effect();
    const std::error_code error(result < 0 ? static_cast<int>(-result) : 0,
                                std::generic_category());
    const auto bytes = static_cast<std::uint64_t>(std::max<std::int64_t>(result, 0));
    user_.storage.record(request, request.path, request.kind < Kind::sync_folder, error, bytes);
    return result;
  }

  DiskCall call_;
  ProcessInstance& user_;
};

}  // namespace

HostDisk::HostDisk(Env& env) : volume_(disk_user(env).host.files) {}

HostDisk::HostDisk() : volume_(std::make_shared<Volume>()), is_in_memory_(true) {}

void HostDisk::allow_images(const DiskEmulation& emulation, std::function<void()> collect_stores) {
  volume_->emulation = &emulation;
  volume_->collect_stores = std::move(collect_stores);
}

Task<std::int64_t> HostDisk::run(Env& env, StorageRequest request, Effect effect,
                                 std::uint64_t unsynced_bytes) const {
  if (is_in_memory_) co_return effect(request);
  const DiskCall call{&disk_user(env), &request, &effect, unsynced_bytes};
  const Result<std::int64_t> result = co_await call;
  co_return result.value_or(-ECANCELED);
}

TimePoint HostDisk::now(Env& env) noexcept { return disk_user(env).world.now; }

// ---- names and attributes ----

const DiskNodePtr& HostDisk::root() const noexcept { return volume_->root(); }

DiskNodePtr HostDisk::create(Env& env, const DiskNodePtr& directory, std::string_view name,
                             bool is_directory, std::string path) {
  volume_->bound_journal();
  ++volume_->space.inodes;
  DiskNodePtr created =
      volume_->create({directory, std::string(name)}, is_directory, std::move(path), now(env));
  if (is_in_memory_) volume_->sync_names();
  if (directory != nullptr)
    volume_->report(is_directory ? Reported::create_directory : Reported::create, *created);
  return created;
}

void HostDisk::change_names(Env& env, std::span<const NewName> names, const DiskNodePtr& node,
                            std::string path) {
  volume_->bound_journal();
  Volume::Change change{{}, node, std::move(path), volume_->stamp(now(env)), {}};
  for (const NewName& each : names)
    change.edits.push_back(Volume::put({each.directory, std::string(each.name)}, each.node));
  volume_->report(change);
  if (!is_in_memory_) volume_->add_change(std::move(change));
}

void HostDisk::change_attributes(Env& env, const DiskNodePtr& node, std::string path,
                                 std::function<void()> undo) {
  change_attributes(env, node, std::move(path), [undo = std::move(undo)](DiskNode&) { undo(); });
}

void HostDisk::change_attributes(Env& env, const DiskNodePtr& node, std::string path,
                                 std::function<void(DiskNode&)> undo) {
  if (is_in_memory_) return;
  volume_->bound_journal();
  volume_->add_change({{}, node, std::move(path), volume_->stamp(now(env)), std::move(undo)});
  volume_->report(Reported::set_attributes, *node);
}

DiskNodePtr HostDisk::add_old(DiskNode& directory, std::string_view name, bool is_directory,
                              std::uint64_t number) {
  auto node = std::make_shared<DiskNode>();
  if (!is_directory) node->file = std::make_shared<DiskFile>(std::span<const std::byte>());
  node->number = number;
  node->names = 1;
  if (is_directory) ++directory.subdirectories;
  directory.entries.emplace(name, node);
  directory.old_entries.emplace(name, number);
  return node;
}

void HostDisk::add_old_content(DiskNode& node, std::span<const std::byte> content) {
  *node.file = DiskFile(content);
  volume_->space.used += node.file->used_pages();
}

// ---- content ----

std::uint64_t HostDisk::size(const DiskNode& node) noexcept { return node.file->size(); }

std::uint64_t HostDisk::unsynced_bytes(const DiskNode& node) noexcept {
  return node.file->unsynced_bytes();
}

std::uint64_t HostDisk::next_data(const DiskNode& node, std::uint64_t offset) noexcept {
  return node.file->next_data(offset);
}

std::uint64_t HostDisk::next_hole(const DiskNode& node, std::uint64_t offset) noexcept {
  return node.file->next_hole(offset);
}

std::size_t HostDisk::peek(const DiskNode& node, std::uint64_t offset, std::span<std::byte> into) {
  return node.file->read(offset, into);
}

std::int64_t HostDisk::read(Env& env, const DiskNode& node, std::uint64_t offset,
                            std::span<std::byte> into) const {
  if (offset < node.file->size() && !into.empty() && fails_reads(env)) return -EIO;
  const std::size_t bytes = node.file->read(offset, into);
  if (node.file->has_flipped_bit(offset, bytes))
    disk_user(env).world.took_effect(FaultKind::damage, {disk_user(env).host.id});
  return static_cast<std::int64_t>(bytes);
}

void HostDisk::changed(DiskFile& file, std::uint64_t pages_before) {
  volume_->space.change(pages_before, file.used_pages());
  if (is_in_memory_) file.sync();
  volume_->commit(file.committed());
}

std::int64_t HostDisk::write(Env& env, DiskNode& node, std::uint64_t offset,
                             std::span<const std::byte> data) {
  DiskFile& file = *node.file;
  ProcessInstance& user = disk_user(env);
  const DiskFile::Pages pages = pages_of({offset, offset + data.size()});
  if (const std::uint64_t left = free_pages(env); left < pages.end - pages.begin && !data.empty()) {
    std::uint64_t missing = 0;
    for (std::uint64_t page = pages.begin; page < pages.end; ++page) {
      missing += file.missing_pages({page, page + 1});
      if (missing <= left) continue;
      report_full(env);
      if (page == pages.begin) return -ENOSPC;
      data = data.first(page * page_bytes - offset);
      break;
    }
  }
  if (fails_writes(env)) return -EIO;
  const std::uint64_t before = file.used_pages();
  if (is_in_memory_ || !user.storage.misdirected(file, offset, data))
    file.write(offset, data, volume_->stamp(user.world.now));
  changed(file, before);
  volume_->report(Reported::write, node, offset, data.size());
  return static_cast<std::int64_t>(data.size());
}

bool HostDisk::write_changes(DiskNode& node, std::uint64_t offset, std::span<const std::byte> data,
                             TimePoint since) {
  DiskFile& file = *node.file;
  const std::uint64_t before = file.used_pages();
  Extent changes{file_size_max, 0};
  std::array<std::byte, page_bytes> page{};
  for (std::size_t done = 0; done < data.size();) {
    const std::uint64_t at = offset + done;
    const auto part =
        data.subspan(done, std::min(data.size() - done, page_bytes - at % page_bytes));
    done += part.size();
    file.read(at, std::span(page).first(part.size()));
    if (std::memcmp(part.data(), page.data(), part.size()) == 0) continue;
    std::size_t first = 0;
    std::size_t end = part.size();
    while (part[first] == page[first]) ++first;
    while (part[end - 1] == page[end - 1]) --end;
    file.write(at + first, part.subspan(first, end - first), volume_->stamp(since));
    changes = {std::min(changes.begin, at + first), at + end};
  }
  if (changes.end == 0) return false;
  changed(file, before);
  volume_->report(Reported::store, node, changes.begin, changes.end - changes.begin);
  return true;
}

std::int64_t HostDisk::resize(Env& env, DiskNode& node, std::uint64_t size) {
  // Stores to mappings cannot fail, so they can overfill the disk. It stops here.
  if (size > node.file->size() && volume_->space.used > all_pages(env)) {
    report_full(env);
    return -ENOSPC;
  }
  if (fails_writes(env)) return -EIO;
  const std::uint64_t before = node.file->used_pages();
  const bool differs = size != node.file->size();
  if (size <= node.file->size()) node.file->free_reserved_from(size);
  node.file->resize(size, volume_->stamp(now(env)));
  changed(*node.file, before);
  if (differs) volume_->report(Reported::resize, node, size);
  return 0;
}

std::int64_t HostDisk::reserve(Env& env, DiskNode& node, Extent extent) {
  if (node.file->missing_pages(pages_of(extent)) > free_pages(env)) {
    report_full(env);
    return -ENOSPC;
  }
  if (fails_writes(env)) return -EIO;
  const std::uint64_t before = node.file->used_pages();
  node.file->reserve(pages_of(extent));
  changed(*node.file, before);
  return 0;
}

std::int64_t HostDisk::punch_hole(Env& env, DiskNode& node, Extent extent) {
  if (fails_writes(env)) return -EIO;
  const std::uint64_t before = node.file->used_pages();
  node.file->punch_hole(extent.begin, extent.end, volume_->stamp(now(env)));
  changed(*node.file, before);
  volume_->report(Reported::punch_hole, node, extent.begin, extent.end - extent.begin);
  return 0;
}

// ---- syncs ----

std::int64_t HostDisk::sync_file(Env& env, DiskNode& node, Extent extent, bool with_inode) {
  DiskFile& file = *node.file;
  if (fails_syncs(env)) {
    file.fail_sync(now(env), pages_of(extent));
    return -EIO;
  }
  if (ignores_syncs(env)) {
    if (!file.is_synced())
      disk_user(env).world.took_effect(FaultKind::ignored_sync, {disk_user(env).host.id});
    return 0;
  }
  if (extent.begin == 0 && extent.end == file_size_max) {
    file.sync();
  } else {
    file.sync(pages_of(extent));
  }
  volume_->commit(file.committed());
  if (with_inode) volume_->sync_inode(node);
  volume_->report(with_inode ? Reported::sync_file : Reported::sync_data, node);
  return 0;
}

std::int64_t HostDisk::sync_directory(Env& env, DiskNode& node) {
  if (fails_syncs(env)) return -EIO;
  volume_->sync_folder(node);
  volume_->report(Reported::sync_directory, node);
  return 0;
}

std::int64_t HostDisk::sync_all(Env& env) {
  if (fails_syncs(env)) return -EIO;
  volume_->sync_names();
  if (ignores_syncs(env)) {
    disk_user(env).world.took_effect(FaultKind::ignored_sync, {disk_user(env).host.id});
  } else {
    volume_->sync_files();
  }
  volume_->report(Reported::sync_all, *root());
  return 0;
}

// ---- space ----

std::uint64_t HostDisk::used_pages(const DiskNode& node) noexcept {
  return node.file->used_pages();
}

std::uint64_t HostDisk::all_pages(Env& env) const noexcept {
  return pages_within(disk_user(env).host.limits, is_in_memory_);
}

std::uint64_t HostDisk::all_pages() const noexcept { return pages_within({}, is_in_memory_); }

std::uint64_t HostDisk::free_pages(Env& env) const noexcept {
  const std::uint64_t left = all_pages(env) - std::min(all_pages(env), volume_->space.used);
  const bool is_filled = !is_in_memory_ && disk_user(env).host.disk_faults.full > 0;
  return is_filled ? std::min(left, volume_->space.spare) : left;
}

std::uint64_t HostDisk::free_inodes(Env& env) const noexcept {
  const std::uint64_t all = all_pages(env) / 4;
  return all - std::min(all, volume_->space.inodes);
}

bool HostDisk::lacks_inode(Env& env) const {
  if (free_inodes(env) > 0) return false;
  report_full(env);
  return true;
}

void HostDisk::report_full(Env& env) const {
  if (!is_in_memory_ && observes(env, &DiskFaults::full, FaultKind::full_disk)) return;
  if (std::exchange(volume_->space.was_full, true)) return;
  const std::string size = detail::format_limit(all_pages(env) * page_bytes);
  program_events::hit_limit(
      env,
      is_in_memory_
          ? fmt::format("no space in /dev/shm or for memfds: the host allows {}, half of its "
                        "memory (raise it with `memory`)",
                        size)
          : fmt::format("no space on the disk: the host has {} (raise it with `disk_size`)", size));
}

void HostDisk::release(const DiskNode& node) noexcept {
  Volume::Space& space = volume_->space;
  if (space.inodes > 0) --space.inodes;
  if (node.file == nullptr) return;
  space.change(node.file->used_pages(), 0);
  space.removed += node.file->used_pages();
}

// ---- faults ----

bool HostDisk::lacks_page(Env& env) const noexcept {
  return !is_in_memory_ && volume_->space.spare == 0 &&
         observes(env, &DiskFaults::full, FaultKind::full_disk);
}

bool HostDisk::fails_reads(Env& env) const noexcept {
  return !is_in_memory_ && observes(env, &DiskFaults::failing_reads, FaultKind::read_error);
}

bool HostDisk::fails_writes(Env& env) const noexcept {
  return !is_in_memory_ && observes(env, &DiskFaults::failing_writes, FaultKind::disk_error);
}

bool HostDisk::fails_syncs(Env& env) const noexcept {
  return !is_in_memory_ && observes(env, &DiskFaults::failing_syncs, FaultKind::disk_error);
}

bool HostDisk::ignores_syncs(Env& env) const noexcept {
  return !is_in_memory_ && disk_user(env).host.disk_faults.ignoring_syncs > 0;
}

bool HostDisk::lacks_descriptor(Env& env) const noexcept {
  return !is_in_memory_ && disk_user(env).lacks_descriptor();
}

}  // namespace piccolo
