#include "memory/turns/parking.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "machine/shortcuts.hpp"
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
  std::multimap<std::uint64_t, std::uint64_t> kept;  // addresses by size, the latest first
  std::uint64_t kept_bytes = 0;
};

Parking& parking() {
  static Parking all;
  return all;
}

std::optional<Extent> take_kept(std::uint64_t size) {
  Parking& all = parking();
  const std::scoped_lock lock(all.mutex);
  const auto found = all.kept.lower_bound(size);
  if (found == all.kept.end() || found->first >= 2 * size) return std::nullopt;
  const Extent kept{found->second, found->second + found->first};
  all.kept_bytes -= kept.size();
  all.kept.erase(found);
  return kept;
}

}  // namespace

std::uint64_t take_parking(Extent pages) {
  // With the same alignment, the kernel moves whole page tables instead of their entries.
  Parking& all = parking();
  const std::scoped_lock lock(all.mutex);
  for (auto each = all.free.begin(); each != all.free.end(); ++each) {
    const auto [begin, end] = *each;
    const std::uint64_t at =
        pages.size() < page_table_bytes ? begin : begin + (pages.begin - begin) % page_table_bytes;
    if (at + pages.size() > end) continue;
    if (at + pages.size() < end) all.free.emplace_hint(std::next(each), at + pages.size(), end);
    each->second = at;
    if (at == begin) all.free.erase(each);
    return at;
  }
  fail_at_simulator_limit(
      "forked processes can map at most 4 TiB together; start fewer, or let them map less");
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

std::uint64_t take_parked_pages(Extent pages) {
  const std::uint64_t size = pages.size();
  if (const std::optional<Extent> kept = take_kept(size)) {
    if (kept->size() > size) free_parked({{kept->begin + size, kept->end}});
    ++shortcuts.parked_pages;
    return kept->begin;
  }
  const std::uint64_t at = take_parking(pages);
  require_pages(
      map_pages(at, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE));
  return at;
}

// NOLINTNEXTLINE(bugprone-exception-escape): only if this machine is out of memory
void keep_parked_pages(Extent parked) noexcept {
  constexpr std::uint64_t kept_bytes_max = 128 * layout::mebibyte;
  constexpr std::size_t kept_max = 2048;  // each is a real mapping
  if (parked.size() > largest_reused || reached_limit != MachineLimit::none)
    return free_parked({parked});
  std::vector<Extent> unused;
  {
    Parking& all = parking();
    const std::scoped_lock lock(all.mutex);
    // It has filled up with sizes that nobody asks for.
    if (all.kept_bytes + parked.size() > kept_bytes_max || all.kept.size() == kept_max) {
      for (const auto& [size, at] : std::exchange(all.kept, {})) unused.push_back({at, at + size});
      all.kept_bytes = 0;
    }
    all.kept.emplace_hint(all.kept.lower_bound(parked.size()), parked.size(), parked.begin);
    all.kept_bytes += parked.size();
  }
  free_parked(std::move(unused));
}

// Neighbours need only one system call.
void free_parked(std::vector<Extent> all) noexcept {
  std::ranges::sort(all, {}, &Extent::begin);
  for (auto next = all.begin(); next != all.end();) {
    Extent joined = *next++;
    while (next != all.end() && next->begin == joined.end) joined.end = (next++)->end;
    unmap_pages(joined.begin, joined.size());
    return_parking(joined.begin, joined.size());
  }
}

}  // namespace piccolo::posix
