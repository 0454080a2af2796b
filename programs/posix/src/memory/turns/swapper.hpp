#pragma once

// Swaps the bytes of a run in place with those of a parked one, where that is cheaper than two
// moves. Most pages are the same in processes of one program, and are never written. So after a few
// turns it watches for writes, and no longer compares the others.

#include <cstdint>

#include "memory/map.hpp"
#include "memory/write_watch.hpp"

namespace piccolo::posix {

// The pages must be readable and writable.
void swap_bytes(Extent pages, std::uint64_t parked) noexcept;

// For all runs that begin at one address.
class Swapper {
 public:
  static constexpr std::uint64_t smallest = 8 * page_bytes;  // below that, a watch gains nothing
  static constexpr std::uint64_t largest = WriteWatch::most_pages * page_bytes;

  // False if it has done nothing, because moves are cheaper. `is_known` says that the parked pages
  // are unchanged since a swap after which `watch_number` was the same as now.
  bool swap(Extent pages, std::uint64_t parked, bool is_known);
  // Unique in this thread. 0: there is no watch.
  std::uint64_t watch_number() const noexcept { return watch_.is_running() ? number_ : 0; }

 private:
  void begin_again() noexcept;

  static constexpr unsigned first_delay = 16;

  std::uint64_t size_ = 0;
  unsigned delay_ = first_delay;  // turns before the next attempt
  unsigned turns_ = 0;            // since the last one has ended
  WriteWatch::Pages differing_;   // before the watch
  WriteWatch watch_;
  std::uint64_t number_ = 0;
};

}  // namespace piccolo::posix
