#include "memory/address_space.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <bit>
#include <iterator>

namespace piccolo::posix {
namespace {

template <class Condition>
std::uint64_t bytes_where(const Areas& areas, Extent addresses, Condition counts) noexcept {
  std::uint64_t sum = 0;
  for (const auto& [begin, area] : areas.in(addresses)) {
    if (counts(area)) sum += std::min(area.end, addresses.end) - std::max(begin, addresses.begin);
  }
  return sum;
}

std::string line_of_maps(Extent addresses, const Area& area) {
  const auto letter = [&area](int bit, char name) {
    return (area.protection & bit) != 0 ? name : '-';
  };
  const MappedObject::Name name =
      area.object != nullptr ? area.object->name : MappedObject::Name{std::string(area.label)};
  const std::string fields =
      fmt::format("{:08x}-{:08x} {}{}{}{} {:08x} {:02x}:{:02x} {} ", addresses.begin, addresses.end,
                  letter(PROT_READ, 'r'), letter(PROT_WRITE, 'w'), letter(PROT_EXEC, 'x'),
                  area.is_shared ? 's' : 'p', area.object != nullptr ? area.offset : 0,
                  major(name.device), minor(name.device), name.number);
  return name.path.empty() ? fields + '\n' : fmt::format("{:72} {}\n", fields, name.path);
}

}  // namespace

bool AddressSpace::contains(std::uint64_t address, std::uint64_t size) const noexcept {
  const Extent own = home()->extent;
  return (own.contains(address) && size <= own.end - address) ||
         accessible_bytes(address, size, PROT_READ) == size;
}

std::uint64_t AddressSpace::accessible_bytes(std::uint64_t address, std::uint64_t size,
                                             int protection) const noexcept {
  if (address >= layout::highest) return 0;
  const Extent wanted{address, address + std::min(size, layout::highest - address)};
  return areas_.first_gap(wanted, protection) - address;
}

AddressSpace::Place AddressSpace::shared_place(std::uint64_t address) const noexcept {
  const Entry* const found = areas_.find(address);
  if (found == nullptr || !found->second.is_shared) return {this, address};
  const MappedObject& object = *found->second.object;
  const std::uint64_t offset = found->second.offset + address - found->first;
  if (object.kind != MappedObject::Kind::file) return {&object, offset};
  // Each mapping of a file has an object of its own. No real pointer has the highest bit.
  const std::uint64_t file =
      std::uint64_t{1} << 63U | (object.name.device << 48U ^ object.name.number);
  return {std::bit_cast<const void*>(file), offset};
}

std::uint64_t AddressSpace::mapped_bytes() const noexcept {
  return bytes_where(areas_, {0, layout::highest}, [](const Area&) { return true; });
}

std::uint64_t AddressSpace::writable_bytes() const noexcept {
  return bytes_where(areas_, {0, layout::highest}, [](const Area& area) {
    return (area.protection & PROT_WRITE) != 0 && !area.is_shared && !area.grows_down;
  });
}

std::uint64_t AddressSpace::locked_bytes(Extent addresses) const noexcept {
  return bytes_where(areas_, addresses, [](const Area& area) { return area.is_locked; });
}

std::string AddressSpace::describe() const {
  std::string text;
  std::uint64_t described = 0;
  for (const auto& [begin, area] : areas_.map()) {
    if (begin < described) continue;
    described = areas_.mapping_around(begin).end;
    text += line_of_maps({begin, described}, area);
  }
  return text;
}

// A page stays free after each mapping, to find overruns.
std::uint64_t AddressSpace::first_fit(Extent window, std::uint64_t size) const noexcept {
  std::uint64_t at = window.begin;
  for (const auto& [begin, area] : areas_.in(window)) {
    if (begin >= at + size + (area.grows_down ? stack_bytes : page_bytes)) break;
    at = area.end + page_bytes;
  }
  return size <= window.size() && at <= window.end - size ? at : 0;
}

std::uint64_t AddressSpace::find_room(std::uint64_t size, Room room) const noexcept {
  if (room == Room::low) return first_fit({layout::low_mappings, layout::low_end}, size);
  const Extent own = home()->extent;
  std::uint64_t found = 0;
  if (room == Room::for_code)
    found = first_fit({own.begin + layout::images, own.begin + layout::heap}, size);
  if (found == 0) found = first_fit({own.begin + layout::others, own.end}, size);
  // Large reservations of different processes overlap. They begin apart, because programs use them
  // from the beginning, and only the parts in use have to take turns.
  const std::uint64_t apart = 2 * AddressRange::bytes * static_cast<std::uint64_t>(home()->place());
  if (found == 0) found = first_fit({layout::wide + apart, layout::wide_end}, size);
  return found != 0 ? found : first_fit({layout::wide, layout::wide_end}, size);
}

bool AddressSpace::can_use(Extent addresses) const {
  const Extent own = home()->extent;
  return (own.contains(addresses.begin) && addresses.end <= own.end) ||
         AddressRange::are_available(addresses);
}

bool AddressSpace::is_near_home(Extent addresses) const noexcept {
  const auto is_in = [&](Extent window) {
    return addresses.begin >= window.begin && addresses.end <= window.end;
  };
  return is_in(home()->extent) || is_in({layout::wide, layout::wide_end});
}

}  // namespace piccolo::posix
