// Shared memory of System V (shmget(2)). It belongs to the host, and lasts until that reboots.

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <vector>

#include "calls/ipc/ipc_namespace.hpp"
#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"
#include "process/identity.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t most_segments = 4096;                          // SHMMNI
constexpr std::uint64_t largest_segment = UINT64_MAX - (1U << 24U);  // SHMMAX
constexpr int ids_of_index = 32768;

struct Segment {
  // Each area of a process holds the object once, as each counts once in Linux.
  std::uint64_t attachments() const noexcept {
    return static_cast<std::uint64_t>(object.use_count() - 1);
  }
  bool permits(const Call& call, unsigned access) const noexcept {
    return ipc_permits(call.process.credentials(), status.shm_perm, access);
  }

  int id = 0;
  shmid_ds status{};
  std::shared_ptr<const MappedObject> object;
};

struct Segments {
  Segment* find(int id) noexcept {
    const auto found = by_index.find(id % ids_of_index);
    return found != by_index.end() && found->second.id == id ? &found->second : nullptr;
  }
  int highest_index() const noexcept { return by_index.empty() ? 0 : by_index.rbegin()->first; }

  std::map<int, Segment> by_index;
  int next_id = 0;  // ids are not reused soon
};

Segments& segments_of(const Call& call) {
  Segments& segments = *IpcNamespace::state<Segments>(call.process.env);
  std::erase_if(segments.by_index, [](const auto& each) {
    return (each.second.status.shm_perm.mode & SHM_DEST) != 0 && each.second.attachments() == 0;
  });
  return segments;
}

time_t segment_time(const Call& call) {
  const Duration since_1970 = call.process.env.clock.wall_now().time_since_epoch();
  return std::chrono::floor<std::chrono::seconds>(since_1970).count();
}

SysResult create_segment(const Call& call, Segments& segments, key_t key, std::size_t size,
                         Flags<shmget_names> flags) {
  if (size == 0 || size > largest_segment) return -EINVAL;
  if (flags.has(SHM_HUGETLB)) return -EPERM;  // the user is not in vm.hugetlb_shm_group
  const std::uint64_t largest =
      hardware::largest_mapping(detail::host_limits(call.process.env).memory);
  if (size > (flags.has(SHM_NORESERVE) ? layout::tebibyte : largest)) return -ENOMEM;
  if (segments.by_index.size() >= most_segments) return -ENOSPC;
  while (segments.by_index.contains(segments.next_id % ids_of_index)) ++segments.next_id;
  Segment segment;
  segment.id = segments.next_id++;
  segment.object =
      MappedObject::segment({fmt::format("/SYSV{:08x} (deleted)", static_cast<unsigned>(key)), 1,
                             static_cast<std::uint64_t>(segment.id)},
                            whole_pages(size));
  if (segment.object == nullptr) return -ENOMEM;
  ipc_perm& permissions = segment.status.shm_perm;
  permissions.__key = key;
  give_to_creator(permissions, call.process.credentials());
  permissions.mode = static_cast<mode_t>(flags.value) & 0777U;
  permissions.__seq = static_cast<unsigned short>(segment.id / ids_of_index);
  segment.status.shm_segsz = size;
  segment.status.shm_cpid = call.process.id;
  segment.status.shm_ctime = segment_time(call);
  return segments.by_index.emplace(segment.id % ids_of_index, segment).first->second.id;
}

SysResult describe_segments(const Call& call, const Segments& segments, int command,
                            Address buffer) {
  SysResult written = 0;
  if (command == IPC_INFO) {
    shminfo limits{};
    limits.shmmax = limits.shmall = largest_segment;
    limits.shmmin = 1;
    limits.shmmni = limits.shmseg = most_segments;
    written = call.write(GuestPtr<shminfo>{buffer.value}, limits);
  } else {
    shm_info use{};
    use.used_ids = static_cast<int>(segments.by_index.size());
    for (const auto& [index, each] : segments.by_index)
      use.shm_tot += whole_pages(each.status.shm_segsz) / page_bytes;
    use.shm_rss = use.shm_tot;
    written = call.write(GuestPtr<shm_info>{buffer.value}, use);
  }
  return written < 0 ? written : segments.highest_index();
}

SysResult describe_segment(const Call& call, Segments& segments, int id, int command,
                           Address buffer) {
  if (const auto found = segments.by_index.find(id % ids_of_index);
      command != IPC_STAT && found != segments.by_index.end()) {
    id = found->second.id;
  }
  Segment* const segment = segments.find(id);
  if (segment == nullptr) return -EINVAL;
  if (command != SHM_STAT_ANY && !segment->permits(call, 4)) return -EACCES;
  segment->status.shm_nattch = segment->attachments();
  if (call.write(GuestPtr<shmid_ds>{buffer.value}, segment->status) < 0) return -EFAULT;
  return command == IPC_STAT ? 0 : id;
}

SysResult change_segment(const Call& call, Segment* segment, int command, Address buffer) {
  std::optional<shmid_ds> wanted;
  if (command == IPC_SET) wanted = call.read(GuestPtr<const shmid_ds>{buffer.value});
  if (command == IPC_SET && !wanted) return -EFAULT;
  if (segment == nullptr) return -EINVAL;
  ipc_perm& permissions = segment->status.shm_perm;
  if (!owns_ipc(call.process.credentials(), permissions)) return -EPERM;
  if (command == IPC_SET) {
    if (wanted->shm_perm.uid == UINT32_MAX || wanted->shm_perm.gid == UINT32_MAX) return -EINVAL;
    permissions.uid = wanted->shm_perm.uid;
    permissions.gid = wanted->shm_perm.gid;
    permissions.mode = (permissions.mode & ~0777U) | (wanted->shm_perm.mode & 0777U);
    segment->status.shm_ctime = segment_time(call);
  } else if (command == IPC_RMID) {
    permissions.mode |= SHM_DEST;
    permissions.__key = IPC_PRIVATE;
  } else if (command == SHM_LOCK) {
    const std::uint64_t most = call.process.identity.limit(RLIMIT_MEMLOCK);
    if (segment->status.shm_segsz > most) return most == 0 ? -EPERM : -ENOMEM;
    permissions.mode |= SHM_LOCKED;
  } else {
    permissions.mode &= ~mode_t{SHM_LOCKED};
  }
  return 0;
}

}  // namespace

SysResult sys_shmget(const Call& call, key_t key, std::size_t size, Flags<shmget_names> flags) {
  Segments& segments = segments_of(call);
  if (key == IPC_PRIVATE) return create_segment(call, segments, key, size, flags);
  for (const auto& [index, each] : segments.by_index) {
    if (each.status.shm_perm.__key != key) continue;
    if (flags.has(IPC_CREAT) && flags.has(IPC_EXCL)) return -EEXIST;
    if (size > each.status.shm_segsz) return -EINVAL;
    const auto mode = static_cast<unsigned>(flags.value);
    return each.permits(call, mode >> 6U | mode >> 3U | mode) ? each.id : -EACCES;
  }
  return flags.has(IPC_CREAT) ? create_segment(call, segments, key, size, flags) : -ENOENT;
}

SysResult sys_shmat(const Call& call, int id, Address address, Flags<shmat_names> flags) {
  AddressSpace& memory = *call.process.memory;
  if (address.value % page_bytes != 0 && !flags.has(SHM_RND)) return -EINVAL;
  std::uint64_t begin = address.value / page_bytes * page_bytes;
  Segment* const segment = segments_of(call).find(id);
  if (segment == nullptr || (begin == 0 && flags.has(SHM_REMAP))) return -EINVAL;
  const bool writes = !flags.has(SHM_RDONLY);
  if (!segment->permits(call, 4U | (writes ? 2U : 0U) | (flags.has(SHM_EXEC) ? 1U : 0U)))
    return -EACCES;
  const std::uint64_t size = whole_pages(segment->status.shm_segsz);
  if (address.value == 0) {
    begin = memory.find_room(size, AddressSpace::Room::anywhere);
    if (begin == 0) return -ENOMEM;
  }
  if (begin + size < begin || (!flags.has(SHM_REMAP) && !memory.is_free({begin, begin + size})))
    return -EINVAL;
  if (const SysResult checked = check_fixed(begin, size); checked < 0) return checked;
  const Mapping mapping{
      .protection = PROT_READ | (writes ? PROT_WRITE : 0) | (flags.has(SHM_EXEC) ? PROT_EXEC : 0),
      .object = segment->object,
      .is_shared = true,
      .may_write = writes};
  if (const SysResult fits = check_growth(call.process, mapping, size); fits < 0) return fits;
  segment->status.shm_atime = segment_time(call);
  segment->status.shm_lpid = call.process.id;
  return or_refusal(call, memory.map({begin, begin + size}, mapping));
}

// What is left of the segment that was attached at this address.
SysResult sys_shmdt(const Call& call, Address address) {
  AddressSpace& memory = *call.process.memory;
  if (address.value % page_bytes != 0) return -EINVAL;
  const MappedObject* object = nullptr;
  std::vector<Extent> parts;
  for (const auto& [begin, area] : memory.areas().in({address.value, layout::highest})) {
    if (area.object == nullptr || area.object->kind != MappedObject::Kind::segment) continue;
    if (begin - area.offset != address.value || begin < address.value) continue;
    if (object == nullptr) object = area.object.get();
    if (object == area.object.get()) parts.push_back({begin, area.end});
  }
  if (object == nullptr) return -EINVAL;
  if (Segment* const segment = segments_of(call).find(static_cast<int>(object->name.number))) {
    segment->status.shm_dtime = segment_time(call);
    segment->status.shm_lpid = call.process.id;
  }
  for (const Extent each : parts) memory.unmap(each);
  return 0;
}

SysResult sys_shmctl(const Call& call, int id, Symbol<shmctl_names> command, Address buffer) {
  if (id < 0 || command.name().empty()) return -EINVAL;
  Segments& segments = segments_of(call);
  if (command.value == IPC_INFO || command.value == SHM_INFO)
    return describe_segments(call, segments, command.value, buffer);
  if (command.value == IPC_STAT || command.value == SHM_STAT || command.value == SHM_STAT_ANY)
    return describe_segment(call, segments, id, command.value, buffer);
  return change_segment(call, segments.find(id), command.value, buffer);
}

}  // namespace piccolo::posix
