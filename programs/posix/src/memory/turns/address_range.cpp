#include "memory/turns/address_range.hpp"

#include "machine/guard.hpp"
#include "memory/layout.hpp"
#include "memory/machine_limits.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {

// The reservation also keeps other threads of the simulator out.
std::shared_ptr<AddressRange> AddressRange::claim(Extent addresses) {
  if (reserve_free_pages(addresses.begin, addresses.size()) < 0) return nullptr;
  return std::shared_ptr<AddressRange>(new AddressRange(addresses));
}

std::shared_ptr<AddressRange> AddressRange::at(int place) {
  return claim(extent_around(layout::homes + static_cast<std::uint64_t>(place) * bytes));
}

std::shared_ptr<AddressRange> AddressRange::for_thread_sanitizer() {
  for (std::uint64_t begin = tsan_program_begin; begin < tsan_program_end; begin += bytes) {
    if (auto range = claim(extent_around(begin))) return range;
  }
  fail_at_simulator_limit(
      "only five programs at a time can have ThreadSanitizer; build the others without it");
}

std::shared_ptr<AddressRange> AddressRange::containing(std::uint64_t address) {
  if (Extent{layout::homes, layout::wide}.contains(address) ||
      Extent{tsan_program_begin, tsan_program_end}.contains(address)) {
    return nullptr;
  }
  const Extent addresses = extent_around(address);
  std::weak_ptr<AddressRange>& claimed = away_from_homes()[addresses.begin];
  std::shared_ptr<AddressRange> range = claimed.lock();
  if (range == nullptr) claimed = range = claim(addresses);
  return range;
}

// Above `wide_end`, the real kernel puts the simulator at random addresses.
bool AddressRange::are_available(Extent addresses) {
  if (addresses.end > layout::wide_end) return false;
  for (std::uint64_t at = addresses.begin; at < addresses.end; at = extent_around(at).end) {
    if (containing(at) == nullptr) return false;
  }
  return true;
}

std::map<std::uint64_t, std::weak_ptr<AddressRange>>& AddressRange::away_from_homes() noexcept {
  thread_local std::map<std::uint64_t, std::weak_ptr<AddressRange>> claimed;
  return claimed;
}

// The low addresses are a range of their own, because a simulator with AddressSanitizer has the
// rest of the first 64 GiB.
Extent AddressRange::extent_around(std::uint64_t address) noexcept {
  if (address < layout::low_end) return {layout::lowest, layout::low_end};
  if (address < bytes) return {layout::low_end, bytes};
  return {address / bytes * bytes, address / bytes * bytes + bytes};
}

AddressRange::~AddressRange() { unmap_pages(extent.begin, extent.size()); }

int AddressRange::place() const noexcept {
  return static_cast<int>((extent.begin - layout::homes) / bytes % places);
}

CommonPages::CommonPages(AddressRange& range, Extent pages) : range_(range), pages_(pages) {
  range_.common_in_place.insert(this);
}

CommonPages::~CommonPages() {
  if (parked_ != 0) {
    unmap_pages(parked_, pages_.size());
    return_parking(parked_, pages_.size());
  } else if (range_.common_in_place.erase(this) != 0 && range_.members != 0) {
    reserve_pages(pages_.begin, pages_.size());
  }
}

std::uint64_t CommonPages::park() {
  if (parked_ != 0) return parked_;
  const std::uint64_t to = take_parking(pages_);
  require_pages(move_pages(pages_.begin, pages_.size(), to));
  range_.common_in_place.erase(this);
  return parked_ = to;
}

void CommonPages::move_in() {
  if (parked_ == 0) return;
  range_.spare.forget(pages_);
  require_pages(move_pages(parked_, pages_.size(), pages_.begin));
  return_parking(std::exchange(parked_, 0), pages_.size());
  range_.common_in_place.insert(this);
}

void CommonPages::disown() noexcept { range_.common_in_place.erase(this); }

}  // namespace piccolo::posix
