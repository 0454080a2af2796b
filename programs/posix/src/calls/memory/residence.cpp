// mincore(2) and mlock(2). The simulated machine has no swap, so a lock only counts against
// RLIMIT_MEMLOCK and changes what other calls accept.

#include <sys/resource.h>

#include <algorithm>
#include <vector>

#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"

namespace piccolo::posix {
namespace {

// All pages with any of these bytes.
std::optional<Extent> pages_around(std::uint64_t address, std::uint64_t size) noexcept {
  const std::uint64_t skipped = address % page_bytes;
  return pages_from(address - skipped, size + skipped);
}

// Up to the first address that is not mapped.
SysResult set_locked(AddressSpace& memory, Extent addresses, bool is_locked) {
  const std::uint64_t gap = memory.areas().first_gap(addresses);
  memory.change({addresses.begin, gap}, [is_locked](Mapping& each) { each.is_locked = is_locked; });
  return gap == addresses.end ? 0 : -ENOMEM;
}

}  // namespace

SysResult sys_mincore(const Call& call, Address address, std::size_t size, Address vector) {
  Process& process = call.process;
  if (address.value % page_bytes != 0) return -EINVAL;
  const std::optional<Extent> addresses = pages_from(address.value, size);
  if (!addresses || addresses->end > layout::highest) return -ENOMEM;
  const std::uint64_t gap = process.memory->areas().first_gap(*addresses);
  std::vector<std::byte> part;
  for (std::uint64_t at = addresses->begin, to = vector.value; at < gap; to += part.size()) {
    for (part.clear(); at < gap && part.size() < page_bytes; at += page_bytes)
      part.push_back(is_resident(process, at) ? std::byte{1} : std::byte{0});
    if (!process.write(to, part)) return -EFAULT;
  }
  return gap == addresses->end ? 0 : -ENOMEM;
}

SysResult sys_mlock(const Call& call, Address address, std::size_t size) {
  return sys_mlock2(call, address, size, {});
}

SysResult sys_mlock2(const Call& call, Address address, std::size_t size,
                     Flags<mlock_names> flags) {
  AddressSpace& memory = *call.process.memory;
  if (flags.unknown() != 0) return -EINVAL;
  if (call.process.identity.limit(RLIMIT_MEMLOCK) == 0) return -EPERM;
  const std::optional<Extent> addresses = pages_around(address.value, size);
  if (!addresses) return -EINVAL;
  if (!can_lock_more(call.process, addresses->size() - memory.locked_bytes(*addresses)))
    return -ENOMEM;
  if (const SysResult locked = set_locked(memory, *addresses, true); locked < 0) return locked;
  if (!flags.has(MLOCK_ONFAULT)) memory.populate(*addresses);
  return memory.areas().first_gap(*addresses, PROT_READ) == addresses->end ? 0 : -ENOMEM;
}

SysResult sys_munlock(const Call& call, Address address, std::size_t size) {
  const std::optional<Extent> addresses = pages_around(address.value, size);
  return addresses ? set_locked(*call.process.memory, *addresses, false) : -EINVAL;
}

SysResult sys_mlockall(const Call& call, Flags<mlockall_names> flags) {
  AddressSpace& memory = *call.process.memory;
  if (flags.unknown() != 0 || !flags.has(MCL_CURRENT | MCL_FUTURE)) return -EINVAL;
  const std::uint64_t most = call.process.identity.limit(RLIMIT_MEMLOCK);
  if (most == 0) return -EPERM;
  if (flags.has(MCL_CURRENT) && memory.mapped_bytes() > most) return -ENOMEM;
  memory.locks_new_mappings = flags.has(MCL_FUTURE);
  if (!flags.has(MCL_CURRENT)) return 0;
  memory.change({0, layout::highest}, [](Mapping& each) { each.is_locked = true; });
  if (!flags.has(MCL_ONFAULT)) memory.populate({0, layout::highest});
  return 0;
}

SysResult sys_munlockall(const Call& call) {
  call.process.memory->locks_new_mappings = false;
  call.process.memory->change({0, layout::highest}, [](Mapping& each) { each.is_locked = false; });
  return 0;
}

}  // namespace piccolo::posix
