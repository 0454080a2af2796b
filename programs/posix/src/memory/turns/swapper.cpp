#include "memory/turns/swapper.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "machine/shortcuts.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {
namespace {

constexpr unsigned turns_before_watch = 4;
constexpr unsigned turns_that_repay = 64;  // the cost of a watch
constexpr unsigned longest_watch = 4096;   // programs move on to other pages

// Reading costs less than writing. Returns whether they differed.
bool swap_page(std::uint64_t one, std::uint64_t other) noexcept {
  constexpr std::uint64_t piece = 1024;
  std::array<std::byte, piece> saved;  // NOLINT(*-member-init): it is written first
  bool differs = false;
  for (std::uint64_t at = 0; at < page_bytes; at += piece) {
    std::byte* const first = bytes_at(one + at, piece).data();
    std::byte* const second = bytes_at(other + at, piece).data();
    if (std::memcmp(first, second, piece) == 0) continue;
    differs = true;
    std::memcpy(saved.data(), first, piece);
    std::memcpy(first, second, piece);
    std::memcpy(second, saved.data(), piece);
  }
  return differs;
}

}  // namespace

void swap_bytes(Extent pages, std::uint64_t parked) noexcept {
  ++shortcuts.swapped_runs;
  for (std::uint64_t at = 0; at < pages.size(); at += page_bytes)
    swap_page(pages.begin + at, parked + at);
}

void Swapper::begin_again() noexcept {
  watch_.stop();
  const bool has_paid = turns_ >= delay_ + turns_that_repay;
  delay_ = has_paid ? 0 : std::clamp(2 * delay_, first_delay, longest_watch);
  turns_ = 0;
  differing_.reset();
}

bool Swapper::swap(Extent pages, std::uint64_t parked, bool is_known) {
  const bool is_other_size = std::exchange(size_, pages.size()) != pages.size();
  if (turns_ > delay_) {
    const bool has_watched = turns_ >= delay_ + turns_before_watch;
    const std::size_t count = (has_watched ? watch_.written() : differing_).count();
    if (is_other_size || has_watched != watch_.is_running() ||
        count * page_bytes > largest_swapped || turns_ == delay_ + longest_watch)
      begin_again();
  }
  if (++turns_ <= delay_) {
    if (size_ <= largest_swapped) swap_bytes(pages, parked);
    return size_ <= largest_swapped;
  }
  const bool skips_unwritten = is_known && watch_.is_running();
  if (skips_unwritten) ++shortcuts.watched_swaps;
  for (std::size_t page = 0; page < size_ / page_bytes; ++page) {
    if (skips_unwritten && !watch_.written()[page]) continue;
    if (swap_page(pages.begin + page * page_bytes, parked + page * page_bytes))
      differing_[page] = true;
  }
  if (turns_ == delay_ + turns_before_watch) {
    thread_local std::uint64_t last_number = 0;
    number_ = ++last_number;
    watch_.start(pages, differing_);
  }
  return true;
}

}  // namespace piccolo::posix
