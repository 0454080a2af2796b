// mremap(2).

#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"

namespace piccolo::posix {
namespace {

SysResult check_resize(const Process& process, Extent old, std::uint64_t size, bool keeps_old) {
  const Areas& areas = process.memory->areas();
  const auto* const found = areas.find(old.begin);
  if (found == nullptr) return -EFAULT;
  const Area& area = found->second;
  if (old.size() == 0 && !area.is_shared) return -EINVAL;
  if (old.end < old.begin || old.end > areas.mapping_around(old.begin).end) return -EFAULT;
  const std::uint64_t added = keeps_old ? size : size - old.size();
  if (added == 0) return 0;
  if (area.is_locked && !keeps_old && !can_lock_more(process, added)) return -EAGAIN;
  return size > layout::highest ? -ENOMEM : check_growth(process, area, added);
}

// Continues the mapping that ends at `addresses.begin`.
SysResult extend_mapping(AddressSpace& memory, Extent addresses) {
  if (addresses.size() == 0) return 0;
  return memory.map_again(addresses.begin - page_bytes, addresses, page_bytes);
}

SysResult move_mapping(AddressSpace& memory, Extent old, Extent target, bool keeps_old) {
  if (old.size() == 0) return memory.map_again(old.begin, target, 0);
  const SysResult moved = memory.move(old, target.begin);
  if (moved < 0) return moved;
  const SysResult rest = keeps_old
                             ? memory.map_again(target.begin, old, 0)
                             : extend_mapping(memory, {target.begin + old.size(), target.end});
  if (rest >= 0) return moved;
  memory.move({target.begin, target.begin + old.size()}, old.begin);
  return rest;
}

SysResult move_to_room(const Call& call, Extent old, std::uint64_t size, bool keeps_old) {
  AddressSpace& memory = *call.process.memory;
  const std::uint64_t room = memory.find_room(size, AddressSpace::Room::anywhere);
  if (room == 0) return -ENOMEM;
  return or_refusal(call, move_mapping(memory, old, {room, room + size}, keeps_old));
}

SysResult move_to_address(const Call& call, Extent old, Extent target, bool keeps_old) {
  AddressSpace& memory = *call.process.memory;
  if (target.end < target.begin || target.end > layout::highest) return -EINVAL;
  if (old.end > target.begin && target.end > old.begin) return -EINVAL;
  memory.unmap(target);
  if (old.size() > target.size()) {
    const SysResult cut = sys_munmap(call, {old.begin + target.size()}, old.size() - target.size());
    if (cut < 0) return cut;
    old.end = old.begin + target.size();
  }
  if (const SysResult checked = check_resize(call.process, old, target.size(), keeps_old);
      checked < 0)
    return checked;
  if (target.begin < layout::lowest) return -EPERM;
  return or_refusal(call, move_mapping(memory, old, target, keeps_old));
}

}  // namespace

SysResult sys_mremap(const Call& call, Address address, std::size_t old_size, std::size_t size,
                     Flags<mremap_names, std::int64_t> flags, Address wanted) {
  AddressSpace& memory = *call.process.memory;
  const bool keeps_old = flags.has(MREMAP_DONTUNMAP);
  const bool must_move = keeps_old || flags.has(MREMAP_FIXED);
  if (flags.unknown() != 0 || (must_move && !flags.has(MREMAP_MAYMOVE))) return -EINVAL;
  if ((keeps_old && old_size != size) || address.value % page_bytes != 0) return -EINVAL;
  const Extent old{address.value, address.value + whole_pages(old_size)};
  size = whole_pages(size);
  if (size == 0) return -EINVAL;
  if (!memory.is_mapped(old.begin)) return -EFAULT;
  if (must_move && wanted.value % page_bytes != 0) return -EINVAL;
  if (flags.has(MREMAP_FIXED))
    return move_to_address(call, old, {wanted.value, wanted.value + size}, keeps_old);
  if (!keeps_old && size <= old.size()) {
    const SysResult cut =
        size == old.size() ? 0 : sys_munmap(call, {old.begin + size}, old.size() - size);
    return cut < 0 ? cut : static_cast<SysResult>(old.begin);
  }
  if (const SysResult checked = check_resize(call.process, old, size, keeps_old); checked < 0)
    return checked;
  const Extent added{old.end, old.begin + size};
  const bool stays_near = memory.is_near_home(added) == memory.is_near_home(old);
  if (!keeps_old && added.end <= layout::highest && memory.is_free(added) && stays_near &&
      extend_mapping(memory, added) >= 0) {
    return static_cast<SysResult>(old.begin);
  }
  return flags.has(MREMAP_MAYMOVE) ? move_to_room(call, old, size, keeps_old) : -ENOMEM;
}

}  // namespace piccolo::posix
