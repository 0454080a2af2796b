#pragma once

// A 4-ary min-heap of keys. Each key has a slot number that identifies its event. Moving an entry
// accesses no memory outside the array, and the heap never searches for an entry.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/timer.hpp"

namespace piccolo {

struct KeyEntry {
  TimerKey key;
  std::uint32_t slot = 0;
};

class KeyHeap {
 public:
  KeyHeap() { entries_.reserve(32); }

  bool empty() const noexcept { return entries_.empty(); }
  // The entry with the smallest key. The heap must not be empty.
  const KeyEntry& top() const noexcept { return entries_.front(); }

  [[gnu::noinline]] void push(TimerKey key, std::uint32_t slot) {
    entries_.emplace_back();
    std::size_t at = entries_.size() - 1;
    while (at > 0) {
      const std::size_t parent = (at - 1) / 4;
      if (!(key < entries_[parent].key)) break;
      entries_[at] = entries_[parent];
      at = parent;
    }
    entries_[at] = {key, slot};
  }

  void pop() noexcept {
    const KeyEntry last = entries_.back();
    entries_.pop_back();
    if (!entries_.empty()) sift_down(0, last);
  }

  // Removes all entries for which `gone(slot)` is true.
  template <class Gone>
  void purge(Gone gone) {
    std::erase_if(entries_, [&](const KeyEntry& entry) { return gone(entry.slot); });
    for (std::size_t at = entries_.size(); at-- > 0;) sift_down(at, KeyEntry(entries_[at]));
  }

 private:
  // Moves the hole at `at` down to the right position for `moving`, and puts `moving` there.
  void sift_down(std::size_t at, const KeyEntry& moving) noexcept {
    KeyEntry* const entries = entries_.data();
    const std::size_t size = entries_.size();
    KeyEntry* hole = entries + at;
    for (std::size_t first = at * 4 + 1; first < size; first = at * 4 + 1) {
      KeyEntry* const child = entries + first;
      KeyEntry* least = child;
      if (size - first >= 4) [[likely]] {
        // Computed without branches: the results are random, so branches would be mispredicted.
        const std::size_t left = child[1].key < child[0].key ? 1U : 0U;
        const std::size_t right = child[3].key < child[2].key ? 3U : 2U;
        const std::size_t is_right = child[right].key < child[left].key ? 1U : 0U;
        least = child + (left + (right - left) * is_right);
      } else {
        for (std::size_t next = 1; next < size - first; ++next) {
          least = child[next].key < least->key ? child + next : least;
        }
      }
      if (!(least->key < moving.key)) break;
      *hole = *least;
      hole = least;
      at = static_cast<std::size_t>(least - entries);
    }
    *hole = moving;
  }

  std::vector<KeyEntry, block_pool::Allocator<KeyEntry>> entries_;
};

}  // namespace piccolo
