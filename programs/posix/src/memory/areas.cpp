#include "memory/areas.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "memory/turns/address_range.hpp"
#include "piccolo/core/assert.hpp"

namespace piccolo::posix {
namespace {

// The first area that ends after this address.
template <class Map>
auto first_after(Map& areas, std::uint64_t address) noexcept {
  const auto next = areas.upper_bound(address);
  return next != areas.begin() && std::prev(next)->second.end > address ? std::prev(next) : next;
}

template <class Map>
auto area_at(Map& areas, std::uint64_t address) noexcept {
  const auto found = first_after(areas, address);
  return found != areas.end() && found->first <= address ? &*found : nullptr;
}

template <class Map>
auto areas_in(Map& areas, Extent addresses) noexcept {
  const auto end = areas.lower_bound(addresses.end);
  return std::ranges::subrange(
      addresses.begin < addresses.end ? first_after(areas, addresses.begin) : end, end);
}

// As on a processor without protection keys, whatever this one has.
int with_implied_read(int protection) noexcept {
  return protection != PROT_NONE ? protection | PROT_READ : protection;
}

}  // namespace

bool Area::continues(std::uint64_t begin, const Area& before) const noexcept {
  return static_cast<const Mapping&>(*this) == before &&
         (object == nullptr || offset == before.offset + (before.end - begin));
}

int Area::real_protection() const noexcept { return with_implied_read(protection) & ~withheld; }

bool Area::is_away() const noexcept {
  return parked != 0 || (common != nullptr && common->is_parked());
}

bool Area::is_plain_data() const noexcept {
  return pages == Pages::anonymous && common == nullptr &&
         real_protection() == (PROT_READ | PROT_WRITE);
}

Area& Areas::add(std::uint64_t begin, Area area) {
  PICCOLO_ASSERT(begin < area.end, "an area is empty");
  PICCOLO_ASSERT(in({begin, area.end}).empty(), "an area overlaps another");
  note_change();
  return map_.emplace(begin, std::move(area)).first->second;
}

void Areas::remove(Extent addresses) {
  const auto removed = in(addresses);
  PICCOLO_ASSERT(removed.empty() || (removed.front().first >= addresses.begin &&
                                     removed.back().second.end <= addresses.end),
                 "an area is removed in part");
  note_change();
  map_.erase(removed.begin(), removed.end());
}

void Areas::split(std::uint64_t address) {
  Map::value_type* const first = find(address);
  if (first == nullptr || first->first == address) return;
  Area second = first->second;
  second.offset += address - first->first;
  first->second.end = address;
  add(address, std::move(second));
}

const Areas::Map::value_type* Areas::find(std::uint64_t address) const noexcept {
  return area_at(map_, address);
}

Areas::Map::value_type* Areas::find(std::uint64_t address) noexcept {
  return area_at(map_, address);
}

std::ranges::subrange<Areas::Map::iterator> Areas::in(Extent addresses) noexcept {
  return areas_in(map_, addresses);
}

std::ranges::subrange<Areas::Map::const_iterator> Areas::in(Extent addresses) const noexcept {
  return areas_in(map_, addresses);
}

std::uint64_t Areas::first_gap(Extent addresses, int protection) const noexcept {
  std::uint64_t at = addresses.begin;
  for (auto each = first_after(map_, at); at < addresses.end; ++each) {
    if (each == map_.end() || each->first > at) break;
    if ((with_implied_read(each->second.protection) & protection) != protection) break;
    at = each->second.end;
  }
  return std::min(at, addresses.end);
}

Extent Areas::mapping_around(std::uint64_t address) const noexcept {
  const auto are_one = [](Map::const_iterator first, Map::const_iterator second) {
    return first->second.end == second->first &&
           second->second.continues(first->first, first->second);
  };
  auto first = first_after(map_, address);
  auto last = first;
  while (first != map_.begin() && are_one(std::prev(first), first)) --first;
  while (std::next(last) != map_.end() && are_one(last, std::next(last))) ++last;
  return {first->first, last->second.end};
}

}  // namespace piccolo::posix
