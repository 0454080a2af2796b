#include "memory/turns/spare_pages.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <cstring>
#include <iterator>
#include <utility>

#include "machine/shortcuts.hpp"
#include "memory/layout.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {
namespace {

// These count addresses. Most of them, as in stacks, have never had a page.
constexpr std::uint64_t largest_spare = 64 * layout::mebibyte;
constexpr std::uint64_t most_spare = layout::gibibyte;
// A change of permissions visits each page, and a move only the page tables.
constexpr std::uint64_t smallest_parked = 256 << 10;
constexpr int accessible = PROT_READ | PROT_WRITE;
std::atomic<std::uint64_t> spare_bytes = 0;

// What a program has only read is one page of the kernel, which is always in the caches. A write
// would replace it.
void clear(Extent pages) noexcept {
  for (std::uint64_t page = pages.begin; page < pages.end; page += page_bytes) {
    if (!is_zero_page(page)) std::memset(bytes_at(page, page_bytes).data(), 0, page_bytes);
  }
}

void clear_used(Extent pages) {
  ++shortcuts.spare_pages;
  constexpr std::uint64_t faster_than_asking = 4 * page_bytes;
  if (pages.size() <= faster_than_asking) return clear(pages);
  std::ranges::for_each(used_pages(pages.begin, pages.size()), &clear);
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): it only removes entries
SparePages::~SparePages() { remove({0, layout::highest}, true); }

void SparePages::keep(Extent pages, int protection) {
  const std::uint64_t size = pages.size();
  remove(pages, true);
  Kept kept{pages.end};
  bool is_kept = size <= largest_spare && spare_bytes + size <= most_spare;
  if (is_kept && size >= smallest_parked && protection == accessible) {
    kept.parked = take_parking(pages);
    is_kept = move_pages(pages.begin, size, kept.parked) >= 0;
    if (!is_kept) return_parking(kept.parked, size);
  } else if (is_kept) {
    is_kept = protect_pages(pages.begin, size, PROT_NONE) >= 0;
  }
  if (!is_kept) return static_cast<void>(reserve_pages(pages.begin, size));
  spare_bytes += size;
  kept_.emplace(pages.begin, kept);
}

bool SparePages::reuse(Extent pages) {
  const auto next = kept_.upper_bound(pages.begin);
  if (next == kept_.begin() || std::prev(next)->second.end < pages.end) return false;
  const auto& [begin, kept] = *std::prev(next);
  const std::int64_t result =
      kept.parked != 0 ? move_pages(kept.parked + pages.begin - begin, pages.size(), pages.begin)
                       : protect_pages(pages.begin, pages.size(), accessible);
  if (result < 0) return false;
  remove(pages, true);
  clear_used(pages);
  return true;
}

void SparePages::reuse_within(Extent pages) {
  for (auto each = kept_.lower_bound(pages.begin);
       each != kept_.end() && each->second.end <= pages.end;) {
    const Extent piece{each->first, each->second.end};
    const std::uint64_t parked = each++->second.parked;
    if (parked == 0 || move_pages(parked, piece.size(), piece.begin) < 0) continue;
    remove(piece, true);
    clear_used(piece);
  }
}

std::vector<Extent> SparePages::take_open(const std::function<bool(Extent)>& is_wanted) {
  std::vector<Extent> wanted;
  for (const Extent each : std::exchange(open_, {})) {
    is_wanted(each) ? wanted.push_back(each) : keep(each, accessible);
  }
  return wanted;
}

void SparePages::close() {
  for (const Extent each : std::exchange(open_, {})) keep(each, accessible);
}

void SparePages::remove(Extent pages, bool also_parked) {
  auto each = kept_.lower_bound(pages.begin);
  if (each != kept_.begin() && std::prev(each)->second.end > pages.begin) --each;
  while (each != kept_.end() && each->first < pages.end) {
    const std::uint64_t begin = each->first;
    const Kept kept = each->second;
    if (kept.parked != 0 && !also_parked) {
      ++each;
      continue;
    }
    const auto parked_at = [&](std::uint64_t address) {
      return kept.parked == 0 ? 0 : kept.parked + address - begin;
    };
    const Extent gone{std::max(begin, pages.begin), std::min(kept.end, pages.end)};
    spare_bytes -= gone.size();
    if (kept.parked != 0 && gone.size() != 0) {
      unmap_pages(parked_at(gone.begin), gone.size());
      return_parking(parked_at(gone.begin), gone.size());
    }
    each = kept_.erase(each);
    if (begin < gone.begin) kept_.emplace(begin, Kept{gone.begin, kept.parked});
    if (kept.end > gone.end)
      each = kept_.emplace(gone.end, Kept{kept.end, parked_at(gone.end)}).first;
  }
}

}  // namespace piccolo::posix
