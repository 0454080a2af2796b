#pragma once

// The future events of a world, ordered by their keys.
//
// Most timers are postponed or canceled before they are due: every acknowledgement does that to a
// retransmission timer. Such a change is only stored in the event. Its entry in the queue stays
// where it is until it reaches the front.
//
// An entry refers to its event by a slot in a table. If the event is destroyed, or gets a new entry
// because it is due earlier, the slot is cleared. The old entry is removed when it reaches the
// front, or when more than half of all entries are obsolete.

#include <cstdint>
#include <utility>
#include <vector>

#include "key_queue.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/timer.hpp"

namespace piccolo {

// A tie that is greater than those of scripted actions, which come first.
constexpr std::uint64_t ordinary_tie(std::uint64_t number) noexcept {
  return (std::uint64_t{1} << 63U) | number;
}

// Cannot be copied, because the queue stores its address.
class Event {
 public:
  Event() noexcept = default;
  Event(const Event&) = delete;
  Event& operator=(const Event&) = delete;

  virtual void fire() noexcept = 0;

  bool armed() const noexcept { return due_.at != off; }
  const TimerKey& due() const noexcept { return due_; }  // valid while it is armed
  // A large object that `fire` will read. The queue prefetches it.
  void will_read(const void* object) noexcept { reads_ = object; }

 protected:
  ~Event() = default;

 private:
  friend class EventQueue;
  static constexpr TimePoint off = TimePoint::min();
  static constexpr std::uint32_t no_slot = UINT32_MAX;
  const void* reads_ = nullptr;
  TimerKey due_{off, 0};
  TimerKey entered_;              // the key of its entry, if it has one
  std::uint32_t slot_ = no_slot;  // the slot of its entry
  bool is_unmixed_ = false;       // its tie is yet to be mixed from `due_.tie` and `subject_`
  std::uint64_t subject_ = 0;
};

class EventQueue {
 public:
  EventQueue() {
    events_.reserve(64);
    free_.reserve(64);
  }

  // Replaces the previous time of the event, if it had one.
  void schedule(Event& event, TimerKey due) {
    event.due_ = due;
    event.is_unmixed_ = false;
    if (event.slot_ != Event::no_slot) {
      if (!(due < event.entered_)) return;
      forget(event);
    }
    enter(event, due);
  }
  // The same with the tie `ordinary_tie(mix(key, subject))`. If this postpones the event, the tie
  // is only computed when the old entry reaches the front.
  void schedule_mixed(Event& event, TimePoint at, std::uint64_t key, std::uint64_t subject) {
    if (event.slot_ == Event::no_slot || at <= event.entered_.at) {
      return schedule(event, {at, ordinary_tie(mix(key, subject))});
    }
    event.due_ = {at, key};
    event.subject_ = subject;
    event.is_unmixed_ = true;
  }
  static void call_off(Event& event) noexcept { event.due_.at = Event::off; }
  // Must be called before the event is destroyed.
  void forget(Event& event) noexcept {
    if (event.slot_ == Event::no_slot) return;
    events_[event.slot_] = nullptr;
    event.slot_ = Event::no_slot;
    ++gone_;
    if (gone_ > gone_min && gone_ > size() / 2) purge();
  }

  // The next event, or null.
  Event* next() {
    while (!keys_.empty()) {
      const KeyEntry& first = keys_.top();
      Event* const event = events_[first.slot];
      if (event != nullptr && event->due_ == first.key) return event;
      free_.push_back(first.slot);
      keys_.pop();
      if (event == nullptr) {
        --gone_;
        continue;
      }
      event->slot_ = Event::no_slot;
      if (event->armed()) enter_again(*event);
    }
    return nullptr;
  }
  // Removes the event that `next` has just returned.
  void take(Event& event) noexcept {
    last_ = event.due_.at;
    keys_.pop();
    free_.push_back(event.slot_);
    event.slot_ = Event::no_slot;
    call_off(event);
  }

  // Whether the world may be larger than the CPU caches.
  bool is_large() const noexcept { return events_.size() >= large; }
  // In large worlds, the memory for the next event is fetched while the current one is processed:
  // first the event itself, then the object that it will read.
  void prefetch_next() const noexcept {
    if (const KeyEntry* const entry = keys_.likely_next()) __builtin_prefetch(events_[entry->slot]);
  }
  void prefetch_read_by_next() const noexcept {
    const KeyEntry* const entry = keys_.likely_next();
    const Event* const event = entry == nullptr ? nullptr : events_[entry->slot];
    if (event == nullptr || event->reads_ == nullptr) return;
    constexpr std::ptrdiff_t line = 64;
    constexpr std::ptrdiff_t most = 12 * line;
    const auto* const object = static_cast<const char*>(event->reads_);
    for (std::ptrdiff_t at = 0; at < most; at += line) __builtin_prefetch(object + at);
  }

  // The number of entries, including obsolete ones.
  std::size_t size() const noexcept { return events_.size() - free_.size(); }

 private:
  // Round trips and most waits of programs are shorter. TIME_WAIT lasts longer.
  static constexpr Duration soon = std::chrono::seconds(1);
  static constexpr std::size_t large = 128;    // slots
  static constexpr std::size_t gone_min = 64;  // a purge is not worthwhile for fewer entries

  // Takes the key in registers: reading `due_` as a whole would wait for the writes of its halves.
  [[gnu::noinline, gnu::flatten]] void enter(Event& event, TimerKey due) {
    if (free_.empty()) add_slot();
    const std::uint32_t slot = free_.back();
    free_.pop_back();
    events_[slot] = &event;
    event.entered_ = due;
    event.slot_ = slot;
    keys_.push(due, slot, due.at > saturating_add(last_, soon));
  }
  void enter_again(Event& event) {
    if (std::exchange(event.is_unmixed_, false)) {
      event.due_.tie = ordinary_tie(mix(event.due_.tie, event.subject_));
    }
    enter(event, event.due_);
  }
  [[gnu::noinline]] void add_slot() {
    events_.push_back(nullptr);
    free_.reserve(events_.capacity());  // so that returning a slot never allocates
    free_.push_back(static_cast<std::uint32_t>(events_.size() - 1));
  }
  [[gnu::noinline]] void purge() noexcept {
    keys_.purge([this](std::uint32_t slot) {
      if (events_[slot] != nullptr) return false;
      free_.push_back(slot);
      return true;
    });
    gone_ = 0;
  }

  KeyQueue keys_;
  // By slot; null if the entry is obsolete.
  std::vector<Event*, block_pool::Allocator<Event*>> events_;
  std::vector<std::uint32_t, block_pool::Allocator<std::uint32_t>> free_;  // slots without an entry
  std::size_t gone_ = 0;  // number of obsolete entries
  TimePoint last_;        // when the last event was due
};

}  // namespace piccolo
