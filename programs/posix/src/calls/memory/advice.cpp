// madvise(2). No advice reaches the real kernel, except to free pages.

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"

namespace piccolo::posix {
namespace {

// Whether Linux accepts the advice for this area.
SysResult check_advice(const Area& area, int advice) noexcept {
  switch (advice) {
    case MADV_FREE:
      return area.is_locked || area.object != nullptr ? -EINVAL : 0;
    case MADV_DONTNEED:
    case MADV_COLD:
    case MADV_PAGEOUT:
      return area.is_locked ? -EINVAL : 0;
    case MADV_WIPEONFORK:
      return area.object != nullptr ? -EINVAL : 0;
    case MADV_REMOVE:
      if (area.is_locked || area.object == nullptr) return -EINVAL;
      return area.is_shared && (area.protection & PROT_WRITE) != 0 ? 0 : -EACCES;
    case MADV_POPULATE_READ:
      return (area.protection & PROT_READ) != 0 ? 0 : -EINVAL;
    case MADV_POPULATE_WRITE:
      return (area.protection & PROT_WRITE) != 0 ? 0 : -EINVAL;
    case advice_collapse:
      return -EINVAL;  // transparent huge pages are off
    default:
      return 0;
  }
}

SysResult free_shared_pages(const Call& call, Extent addresses, SysResult result) {
  std::vector<FileRange> ranges;
  call.process.memory->move_in();
  for (const auto& [begin, area] : call.process.memory->areas().in(addresses)) {
    const FileRange range = file_range(begin, area, addresses);
    if (range.pages != nullptr) {
      ranges.push_back(range);
    } else {
      const SysResult freed =
          advise_pages(std::max(begin, addresses.begin), range.size, MADV_REMOVE);
      if (freed < 0) return freed;
    }
  }
  return for_file_ranges(call, std::move(ranges), &FilePages::punch_hole, result);
}

// A page after the end of a file is an error.
SysResult populate_pages(Process& process, Extent addresses) {
  process.memory->populate(addresses);
  for (const auto& [begin, area] : process.memory->areas().in(addresses)) {
    std::array<std::byte, 1> last{};
    if (area.object != nullptr && !process.read(last, area.end - 1)) return -EFAULT;
  }
  return 0;
}

SysResult follow_advice(const Call& call, Extent addresses, int advice) {
  AddressSpace& memory = *call.process.memory;
  switch (advice) {
    case MADV_FREE:  // at once, which is the earliest that Linux allows
    case MADV_DONTNEED:
    case advice_dontneed_locked:
      memory.discard(addresses);
      return 0;
    case MADV_DONTFORK:
    case MADV_DOFORK:
      memory.change(addresses, [advice](Mapping& each) { each.is_forked = advice == MADV_DOFORK; });
      return 0;
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK:
      memory.change(addresses,
                    [advice](Mapping& each) { each.is_wiped_on_fork = advice == MADV_WIPEONFORK; });
      return 0;
    case MADV_POPULATE_READ:
    case MADV_POPULATE_WRITE:
      return populate_pages(call.process, addresses);
    default:
      return 0;  // about speed and core dumps
  }
}

}  // namespace

SysResult sys_madvise(const Call& call, Address address, std::size_t size,
                      Symbol<madvise_names> advice) {
  const AddressSpace& memory = *call.process.memory;
  const std::optional<Extent> addresses = pages_from(address.value, size);
  if (advice.value == MADV_HWPOISON || advice.value == MADV_HWPOISON + 1) return -EPERM;
  if (advice.name().empty() || address.value % page_bytes != 0 || !addresses) return -EINVAL;
  // It applies to all that is mapped, up to the first area that rejects it.
  SysResult result = is_all_mapped(memory, *addresses) ? 0 : -ENOMEM;
  Extent accepted = *addresses;
  for (const auto& [begin, area] : memory.areas().in(*addresses)) {
    const SysResult checked = check_advice(area, advice.value);
    if (checked == 0) continue;
    result = checked;
    accepted.end = std::max(begin, addresses->begin);
    break;
  }
  if (advice.value == MADV_REMOVE) return free_shared_pages(call, accepted, result);
  const SysResult followed = accepted.size() == 0 ? 0 : follow_advice(call, accepted, advice.value);
  return followed < 0 ? followed : result;
}

}  // namespace piccolo::posix
