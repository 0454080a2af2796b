#include "memory/turns/spare_pages.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <iterator>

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
  static constexpr std::array<std::byte, page_bytes> zeros{};
  for (std::uint64_t page = pages.begin; page < pages.end; page += page_bytes) {
    std::byte* const bytes = bytes_at(page, page_bytes).data();
    if (std::memcmp(bytes, zeros.data(), page_bytes) != 0) std::memset(bytes, 0, page_bytes);
  }
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): it only removes entries
SparePages::~SparePages() { forget({0, layout::highest}); }

void SparePages::keep(Extent pages, int protection) {
  const std::uint64_t size = pages.size();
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
  forget(pages);
  constexpr std::uint64_t faster_than_asking = 4 * page_bytes;
  if (pages.size() <= faster_than_asking) {
    clear(pages);
  } else {
    std::ranges::for_each(used_pages(pages.begin, pages.size()), &clear);
  }
  return true;
}

void SparePages::forget(Extent pages) {
  auto each = kept_.lower_bound(pages.begin);
  if (each != kept_.begin() && std::prev(each)->second.end > pages.begin) --each;
  while (each != kept_.end() && each->first < pages.end) {
    const std::uint64_t begin = each->first;
    const Kept kept = each->second;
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
