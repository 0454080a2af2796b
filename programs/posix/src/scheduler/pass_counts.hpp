#pragma once

// Counts by key. Each system call is counted, so this is a hash table without nodes.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace piccolo::posix {

class PassCounts {
 public:
  // Returns the new count. The bits of keys must be random.
  std::uint64_t add(std::uint64_t key) {
    if (2 * used_ >= slots_.size()) grow();
    Slot& slot = slot_of(key);
    slot.key = key;
    if (slot.count == 0) ++used_;
    return ++slot.count;
  }

  void clear() noexcept {
    std::ranges::fill(slots_, Slot());
    used_ = 0;
  }

 private:
  struct Slot {
    std::uint64_t key = 0;
    std::uint64_t count = 0;  // 0: it is free
  };

  Slot& slot_of(std::uint64_t key) noexcept {
    for (std::size_t at = key;; ++at) {
      Slot& slot = slots_[at & (slots_.size() - 1)];
      if (slot.count == 0 || slot.key == key) return slot;
    }
  }

  void grow() {
    constexpr std::size_t first_size = 32;
    const std::size_t size = std::max(2 * slots_.size(), first_size);
    for (const Slot& each : std::exchange(slots_, std::vector<Slot>(size))) {
      if (each.count != 0) slot_of(each.key) = each;
    }
  }

  std::vector<Slot> slots_;  // a power of two
  std::size_t used_ = 0;
};

}  // namespace piccolo::posix
