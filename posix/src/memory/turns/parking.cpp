#include "memory/turns/parking.hpp"

#include <iterator>
#include <map>
#include <mutex>

#include "memory/layout.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/core/assert.hpp"

namespace piccolo::posix {
namespace {

struct Parking {
  Parking() {
    constexpr std::uint64_t size = layout::wide - layout::parking;
    if (reserve_free_pages(layout::parking, size) < 0)
      fail_at_simulator_limit(
          "the addresses for simulated programs are in use; run the simulator without "
          "ThreadSanitizer or Valgrind");
    unmap_pages(layout::parking, size);  // moves into a reservation would have to split it
  }

  std::mutex mutex;
  std::map<std::uint64_t, std::uint64_t> free{{layout::parking, layout::wide}};  // begin and end
};

Parking& parking() {
  static Parking all;
  return all;
}

}  // namespace

std::uint64_t take_parking(Extent pages) {
  // With the same alignment, the kernel moves whole page tables instead of their entries.
  constexpr std::uint64_t page_table = 2 * layout::mebibyte;
  Parking& all = parking();
  const std::scoped_lock lock(all.mutex);
  for (auto each = all.free.begin(); each != all.free.end(); ++each) {
    const auto [begin, end] = *each;
    const std::uint64_t at =
        pages.size() < page_table ? begin : begin + (pages.begin - begin) % page_table;
    if (at + pages.size() > end) continue;
    if (at + pages.size() < end) all.free.emplace_hint(std::next(each), at + pages.size(), end);
    each->second = at;
    if (at == begin) all.free.erase(each);
    return at;
  }
  fail_at_simulator_limit(
      "forked processes can map at most 8 TiB together; start fewer, or let them map less");
}

// NOLINTNEXTLINE(bugprone-exception-escape): `take_parking` has created the list
void return_parking(std::uint64_t address, std::uint64_t size) noexcept {
  Parking& all = parking();
  const std::scoped_lock lock(all.mutex);
  std::uint64_t end = address + size;
  auto next = all.free.lower_bound(address);
  PICCOLO_ASSERT((next == all.free.end() || next->first >= end) &&
                     (next == all.free.begin() || std::prev(next)->second <= address),
                 "parking addresses are returned twice");
  if (next != all.free.end() && next->first == end) {
    end = next->second;
    next = all.free.erase(next);
  }
  if (next != all.free.begin() && std::prev(next)->second == address) {
    std::prev(next)->second = end;
  } else {
    all.free.emplace_hint(next, address, end);
  }
}

}  // namespace piccolo::posix
