// mmap(2), and the calls that change or remove whole mappings.

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"
#include "coverage/process_coverage.hpp"

namespace piccolo::posix {
namespace {

constexpr int any_access = PROT_READ | PROT_WRITE | PROT_EXEC;

// Processes take turns at addresses away from their homes, which is slow. Runtimes propose such
// addresses for their reservations, and can do without them, except Go with its race detector.
bool follows_hint(const AddressSpace& memory, Extent wanted, int protection) noexcept {
  if (wanted.begin < layout::lowest || wanted.end < wanted.begin || !memory.is_free(wanted))
    return false;
  const std::uint64_t end = (protection & PROT_EXEC) != 0 ? layout::low_end : layout::tebibyte;
  if (!memory.is_near_home(wanted))
    return (protection != PROT_NONE || memory.has_go_shadow()) && wanted.end <= end;
  // Every Go program tries the same addresses for its heap, of which some are in the wide window.
  return wanted.begin < layout::wide || wanted.size() >= layout::gibibyte ||
         !memory.is_free(AddressRange::extent_around(wanted.begin));
}

SysResult choose_address(const AddressSpace& memory, std::uint64_t address, std::uint64_t size,
                         int protection, MmapFlags flags) {
  if (flags.has(MAP_FIXED | MAP_FIXED_NOREPLACE)) {
    if (const SysResult checked = check_fixed(address, size); checked < 0) return checked;
    const Extent wanted{address, address + size};
    const bool is_taken =
        flags.has(MAP_FIXED_NOREPLACE) && (!memory.is_free(wanted) || !memory.can_use(wanted));
    if (is_taken) return -EEXIST;
    // Sanitizers reserve terabytes, the simulator's addresses included, to keep them unused.
    const bool is_reserved_for_use = protection == PROT_NONE && size < AddressRange::bytes;
    const bool is_unusable =
        is_reserved_for_use && memory.is_free(wanted) && !memory.can_use(wanted);
    return is_unusable ? -EBUSY : static_cast<SysResult>(address);
  }
  if (size > layout::highest) return -ENOMEM;
  const std::uint64_t hint = address / page_bytes * page_bytes;
  const bool is_low = flags.has(MAP_32BIT);
  if (follows_hint(memory, {hint, hint + size}, protection) &&
      (!is_low || hint + size <= layout::low_end)) {
    return static_cast<SysResult>(hint);
  }
  using enum AddressSpace::Room;
  const bool is_code = flags.has(MAP_DENYWRITE) || (protection & PROT_EXEC) != 0;
  const auto room = is_low ? low : is_code && !flags.has(MAP_ANONYMOUS) ? for_code : anywhere;
  const std::uint64_t found = memory.find_room(size, room);
  return found == 0 ? -ENOMEM : static_cast<SysResult>(found);
}

bool is_zero_device(const File& file) {
  struct stat status{};
  return file.status(status) == 0 && S_ISCHR(status.st_mode) && status.st_rdev == makedev(1, 5);
}

// Sets the object of the mapping. The pages are null for /dev/zero.
OrErrno<std::shared_ptr<FilePages>> attach_file(File& file, MmapFlags flags, Mapping& mapping) {
  constexpr int sizes_of_huge_pages = 0x7c00'0000;
  const bool is_invalid =
      (flags.unknown() & ~sizes_of_huge_pages) != 0 || flags.has(MAP_SYNC | MAP_FIXED_NOREPLACE);
  if ((flags.value & MAP_TYPE) == MAP_SHARED_VALIDATE && is_invalid)
    return std::unexpected(-EOPNOTSUPP);
  const int access = file.flags & O_ACCMODE;
  const bool is_writable = (mapping.protection & PROT_WRITE) != 0;
  mapping.may_write = !mapping.is_shared || access == O_RDWR;
  if ((access != O_RDONLY && access != O_RDWR) || (is_writable && !mapping.may_write))
    return std::unexpected(-EACCES);
  auto pages = file.map(mapping.is_shared, is_writable);
  if (!pages && !is_zero_device(file)) return pages;
  if (mapping.grows_down) return std::unexpected(-EINVAL);
  if (!pages) return nullptr;
  const FilePages& of_file = **pages;
  MappedObject::Name name{of_file.path, of_file.device, of_file.number};
  mapping.object =
      mapping.is_shared
          ? MappedObject::shared_file(std::move(name), of_file.host_descriptor, *pages)
          : MappedObject::private_file(std::move(name), of_file.host_descriptor, of_file.host_path);
  return pages;
}

SysResult check_mapping_limits(const Process& process, Extent addresses, const Mapping& mapping,
                               MmapFlags flags) {
  if (flags.has(MAP_LOCKED) && process.identity.limit(RLIMIT_MEMLOCK) == 0) return -EPERM;
  if (mapping.is_locked && !can_lock_more(process, addresses.size())) return -EAGAIN;
  const std::uint64_t replaced =
      process.memory->accessible_bytes(addresses.begin, addresses.size(), PROT_NONE);
  return check_growth(process, mapping, addresses.size() - replaced, !flags.has(MAP_NORESERVE));
}

// The first error of mprotect(2), and in `addresses` the part before it.
SysResult check_protection(const Process& process, Extent& addresses, int protection) {
  const Areas& areas = process.memory->areas();
  const std::uint64_t gap = areas.first_gap(addresses);
  const SysResult at_end = gap == std::exchange(addresses.end, gap) ? 0 : -ENOMEM;
  if ((protection & PROT_WRITE) == 0) return at_end;
  for (const auto& [begin, area] : areas.in(addresses)) {
    if ((area.protection & PROT_WRITE) != 0) continue;
    const Extent part{std::max(begin, addresses.begin), std::min(area.end, addresses.end)};
    SysResult allowed = area.may_write ? 0 : -EACCES;
    if (FilePages* const pages = shared_pages_of(area); pages != nullptr && allowed == 0)
      allowed = pages->allow_stores();
    const std::uint64_t most = process.identity.limit(RLIMIT_DATA);
    if (!area.is_shared && most != RLIM_INFINITY &&
        process.memory->writable_bytes() + part.size() > most) {
      allowed = -ENOMEM;
    }
    if (allowed == 0) continue;
    addresses.end = part.begin;
    return allowed;
  }
  return at_end;
}

}  // namespace

SysResult sys_mmap(const Call& call, Address address, std::size_t size, Protection protection,
                   MmapFlags flags, Fd fd, std::uint64_t offset) {
  Process& process = call.process;
  AddressSpace& memory = *process.memory;
  if (offset % page_bytes != 0) return -EINVAL;
  File* const file = flags.has(MAP_ANONYMOUS) ? nullptr : call.file(fd);
  if (!flags.has(MAP_ANONYMOUS) && (file == nullptr || (file->flags & O_PATH) != 0)) return -EBADF;
  if (size == 0 || (file != nullptr && flags.has(MAP_HUGETLB))) return -EINVAL;
  size = whole_pages(size);
  if (size == 0 || flags.has(MAP_HUGETLB)) return -ENOMEM;  // the pool of huge pages is empty
  const int type = flags.value & MAP_TYPE;
  Mapping mapping{.protection = static_cast<int>(protection.value & any_access),
                  .is_shared = type != MAP_PRIVATE,
                  .grows_down = flags.has(MAP_GROWSDOWN),
                  .is_locked = flags.has(MAP_LOCKED) || memory.locks_new_mappings};
  const SysResult chosen = choose_address(memory, address.value, size, mapping.protection, flags);
  if (chosen < 0) return or_refusal(call, chosen);
  const Extent addresses{static_cast<std::uint64_t>(chosen),
                         static_cast<std::uint64_t>(chosen) + size};
  if (file != nullptr && offset > INT64_MAX - size) return -EOVERFLOW;
  if (type != MAP_SHARED && type != MAP_PRIVATE && (type != MAP_SHARED_VALIDATE || file == nullptr))
    return -EINVAL;
  OrErrno<std::shared_ptr<FilePages>> pages = nullptr;
  if (file != nullptr) pages = attach_file(*file, flags, mapping);
  if (!pages) return pages.error();
  if (*pages == nullptr) offset = 0;
  // A prepared program outlives the page cache.
  if (*pages != nullptr && mapping.object->can_change()) process.can_be_prepared = false;
  if (*pages == nullptr && mapping.is_shared) {
    if (mapping.grows_down) return -EINVAL;
    mapping.object = MappedObject::anonymous();
  }
  if (const SysResult fits = check_mapping_limits(process, addresses, mapping, flags); fits < 0)
    return fits;
  const SysResult mapped = or_refusal(call, memory.map(addresses, mapping, offset));
  if (mapped < 0) return mapped;
  // A prepared program skips its linking, so `Process::begin` reports those libraries.
  if (!process.is_linking()) process.note_mapped(mapping.object.get());
  if (process.coverage != nullptr && mapping.object != nullptr && mapping.object->has_coverage)
    process.coverage->note_loading(fd.number);
  if (mapping.is_locked || (flags.has(MAP_POPULATE) && !flags.has(MAP_NONBLOCK)))
    memory.populate(addresses);
  return mapped;
}

SysResult sys_munmap(const Call& call, Address address, std::size_t size) {
  if (address.value % page_bytes != 0 || address.value > layout::highest || size == 0 ||
      size > layout::highest - address.value) {
    return -EINVAL;
  }
  const Extent addresses{address.value, address.value + whole_pages(size)};
  if (call.process.coverage != nullptr) call.process.coverage->before_unmap(addresses);
  call.process.memory->unmap(addresses);
  return 0;
}

SysResult sys_mprotect(const Call& call, Address address, std::size_t size, Protection protection) {
  return sys_pkey_mprotect(call, address, size, protection, -1);
}

SysResult sys_pkey_mprotect(const Call& call, Address address, std::size_t size,
                            Protection protection, int key) {
  constexpr int for_atomics = 8;  // PROT_SEM, which has no effect on x86
  AddressSpace& memory = *call.process.memory;
  if (protection.has(PROT_GROWSDOWN) && protection.has(PROT_GROWSUP)) return -EINVAL;
  if (address.value % page_bytes != 0) return -EINVAL;
  if (size == 0) return 0;
  std::optional<Extent> addresses = pages_from(address.value, size);
  if (!addresses) return -ENOMEM;
  if ((protection.unknown() & ~for_atomics) != 0 || key != -1) return -EINVAL;
  if (protection.has(PROT_GROWSDOWN | PROT_GROWSUP)) {
    const auto areas = memory.areas().in(*addresses);
    if (areas.empty()) return -ENOMEM;
    if (protection.has(PROT_GROWSUP) || !areas.front().second.grows_down) return -EINVAL;
    addresses->begin = memory.areas().mapping_around(areas.front().first).begin;
  }
  const auto access = static_cast<int>(protection.value & any_access);
  const SysResult checked = check_protection(call.process, *addresses, access);
  const SysResult changed = or_refusal(call, memory.protect(*addresses, access));
  return changed < 0 ? changed : checked;
}

SysResult sys_pkey_alloc(const Call& /*call*/, std::uint64_t flags, std::uint64_t rights) {
  constexpr std::uint64_t known = PKEY_DISABLE_ACCESS | PKEY_DISABLE_WRITE;
  return flags != 0 || (rights & ~known) != 0 ? -EINVAL : -ENOSPC;
}

SysResult sys_pkey_free(const Call& /*call*/, int /*key*/) { return -EINVAL; }

SysResult sys_msync(const Call& call, Address address, std::size_t size, Flags<msync_names> flags) {
  const AddressSpace& memory = *call.process.memory;
  if (flags.unknown() != 0 || address.value % page_bytes != 0) return -EINVAL;
  if (flags.has(MS_ASYNC) && flags.has(MS_SYNC)) return -EINVAL;
  const Extent addresses{address.value, address.value + whole_pages(size)};
  if (addresses.end < addresses.begin) return -ENOMEM;
  SysResult result = is_all_mapped(memory, addresses) ? 0 : -ENOMEM;
  std::vector<FileRange> ranges;
  for (const auto& [begin, area] : memory.areas().in(addresses)) {
    if (flags.has(MS_INVALIDATE) && area.is_locked) {
      result = -EBUSY;
      break;
    }
    // MS_ASYNC has nothing to do: the pages are those of the page cache.
    if (shared_pages_of(area) != nullptr && area.may_write && flags.has(MS_SYNC))
      ranges.push_back(file_range(begin, area, addresses));
  }
  return for_file_ranges(call, std::move(ranges), &FilePages::sync, result);
}

// Gives the end of the heap, which stays as it was after a failure.
SysResult sys_brk(const Call& call, Address end) {
  AddressSpace& memory = *call.process.memory;
  const std::uint64_t now = whole_pages(memory.heap().end);
  const std::uint64_t added = end.value > now ? whole_pages(end.value - now) : 0;
  const bool may_grow =
      added == 0 || (check_growth(call.process, {PROT_WRITE}, added) == 0 &&
                     (!memory.locks_new_mappings || can_lock_more(call.process, added)));
  if (may_grow) memory.set_heap_end(end.value);
  return static_cast<SysResult>(memory.heap().end);
}

}  // namespace piccolo::posix
