// The real kernel moves a whole page table much faster than its entries, but only if one mapping
// covers it. So the heap of a process that takes many turns becomes one mapping that ends with a
// page table. Guard regions keep the pages after the heap's end inaccessible. Before Linux 6.13
// there are none, and no heap is padded.

#include <sys/mman.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "machine/shortcuts.hpp"
#include "memory/address_space.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {
namespace {

constexpr int guard_install = 102;  // MADV_GUARD_INSTALL
constexpr int guard_remove = 103;

bool has_guard_regions() noexcept {
  static const bool has_them = advise_pages(0, 0, guard_install) == 0;
  return has_them;
}

bool is_one_area(const AreaRun& run) noexcept {
  const Area& first = run.first();
  return std::ranges::all_of(run.areas, [&first](const auto& each) {
    return static_cast<const Mapping&>(each.second) == first &&
           each.second.is_populated == first.is_populated;
  });
}

}  // namespace

// That copies it. One turn saves about what four pages cost.
void AddressSpace::pad_heap_in_time() {
  const Extent heap{heap_.begin, whole_pages(heap_.end)};
  if (heap.size() <= Swapper::largest || 4 * ++turns_without_padding_ < heap.size() / page_bytes)
    return;
  turns_without_padding_ = 0;
  const Entry* const first = areas_.find(heap.begin);
  if (first == nullptr || first->second.padding != 0 || first->second.parked == 0 ||
      !first->second.is_plain_data() || first->second.use.is_idle() || !may_share_pages() ||
      !has_guard_regions())
    return;
  const AreaRun run = run_around(areas_, heap.begin, home()->extent);
  const Extent padded{heap.begin, (heap.end / page_table_bytes + 1) * page_table_bytes};
  if (run.addresses.begin != heap.begin || run.addresses.end != heap.end || !is_one_area(run) ||
      !is_free({heap.end, padded.end}))
    return;
  const std::uint64_t to = take_parking(padded);
  if (map_pages(to, padded.size(), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS) < 0 ||
      advise_pages(to + heap.size(), padded.end - heap.end, guard_install) < 0)
    return free_parked({{to, to + padded.size()}});
  const std::uint64_t from = run.parked();
  for (const Extent used : used_pages(from, heap.size())) {
    std::memcpy(bytes_at(to + used.begin - from, used.size()).data(),
                bytes_at(used.begin, used.size()).data(), used.size());
  }
  keep_parked_pages({from, from + heap.size()});
  Area whole = run.first();
  whole.end = heap.end;
  whole.padding = padded.end - heap.end;
  whole.parked = to;
  whole.parked_in_watch = 0;
  areas_.remove(heap);
  areas_.add(heap.begin, std::move(whole));
  ++shortcuts.padded_heaps;
}

// False if it has done nothing.
bool AddressSpace::resize_padded_heap(std::uint64_t end, const Mapping& added) {
  Entry* const found = areas_.find(heap_.begin);
  if (found == nullptr || found->second.padding == 0) return false;
  Area& heap = found->second;
  const std::uint64_t limit = heap.end + heap.padding;
  if (end <= heap_.begin || end >= limit || heap.is_populated || added != heap) return false;
  move_in();
  unpark({heap_.begin, heap.end});
  if (end > heap.end) {
    require_pages(advise_pages(heap.end, end - heap.end, guard_remove));
    account.granted += end - heap.end;
  } else {
    require_pages(advise_pages(end, heap.end - end, guard_install));
  }
  heap.end = end;
  heap.padding = limit - end;
  return true;
}

// Before any other change of these addresses.
void AddressSpace::remove_padding(Extent addresses) noexcept {
  if (addresses.end < heap_.begin) return;
  Entry* const found = areas_.find(heap_.begin);
  if (found == nullptr || found->second.padding == 0) return;
  Area& heap = found->second;
  if (addresses.begin > heap.end + heap.padding) return;
  const std::uint64_t padding = std::exchange(heap.padding, 0);
  if (heap.parked == 0) return static_cast<void>(reserve_pages(heap.end, padding));
  const std::uint64_t end = heap.parked + heap.end - found->first;
  free_parked({{end, end + padding}});
}

}  // namespace piccolo::posix
