#pragma once

// A priority queue of keys. The next keys are in a short sorted list, with the smallest key last.
// Most new events are due before all others, so adding them to this list and removing them takes
// only a few steps. The other keys are in two heaps: one for events that are due soon (mostly
// packets), and one for those that are due much later (mostly ends of connections), which would
// make the first heap deeper.

#include <algorithm>
#include <array>
#include <cstddef>

#include "key_heap.hpp"

namespace piccolo {

class KeyQueue {
 public:
  bool empty() const noexcept { return count_ == 0 && soon_.empty() && late_.empty(); }

  // The entry with the smallest key. The queue must not be empty.
  const KeyEntry& top() {
    if (count_ == 0) fetch();
    return next_[count_ - 1];
  }
  void pop() noexcept { --count_; }  // right after `top`
  // The entry that `top` will probably return, or null if that is not known without work.
  const KeyEntry* likely_next() const noexcept {
    if (count_ > 0) return &next_[count_ - 1];
    return soon_.empty() ? nullptr : &soon_.top();
  }

  // `late`: the entry is due much later than most.
  void push(TimerKey key, std::uint32_t slot, bool late) {
    if (!(key < bound_)) return (late ? late_ : soon_).push(key, slot);
    if (count_ == next_.size()) return push_to_full_list(key, slot);
    std::size_t at = count_++;
    for (; at > 0 && next_[at - 1].key < key; --at) next_[at] = next_[at - 1];
    next_[at] = {key, slot};
  }

  // Removes all entries for which `gone(slot)` is true.
  template <class Gone>
  void purge(Gone gone) {
    const auto kept = std::remove_if(next_.begin(), next_.begin() + count(),
                                     [&](const KeyEntry& entry) { return gone(entry.slot); });
    count_ = static_cast<std::size_t>(kept - next_.begin());
    soon_.purge(gone);
    late_.purge(gone);
    set_bound();
  }

 private:
  static constexpr TimerKey endless{TimePoint::max(), UINT64_MAX};

  std::ptrdiff_t count() const noexcept { return static_cast<std::ptrdiff_t>(count_); }

  void set_bound() noexcept {
    bound_ = soon_.empty() ? endless : soon_.top().key;
    if (!late_.empty()) bound_ = std::min(bound_, late_.top().key);
  }

  void fetch() {
    const bool from_late = soon_.empty() || (!late_.empty() && late_.top().key < soon_.top().key);
    KeyHeap& from = from_late ? late_ : soon_;
    next_[count_++] = from.top();
    from.pop();
    set_bound();
  }

  // First moves the later half of the list to the heap.
  [[gnu::noinline]] void push_to_full_list(TimerKey key, std::uint32_t slot) {
    constexpr std::size_t half = list_size / 2;
    for (std::size_t at = 0; at < half; ++at) soon_.push(next_[at].key, next_[at].slot);
    std::copy(next_.begin() + half, next_.end(), next_.begin());
    count_ -= half;
    set_bound();
    push(key, slot, false);
  }

  static constexpr std::size_t list_size = 16;
  std::array<KeyEntry, list_size> next_{};
  std::size_t count_ = 0;     // of the list
  TimerKey bound_ = endless;  // the smallest key in the heaps; no key in the list is greater
  KeyHeap soon_;
  KeyHeap late_;
};

}  // namespace piccolo
