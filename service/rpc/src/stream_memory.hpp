#pragma once

// Counts the memory that streams hold: requests, buffered messages and messages that wait to be
// sent. It is counted apart from the memory of calls, so that streams cannot hold up calls.
//
// Each stream has a `StreamCharge`, which is part of the `StreamAccount` of its connection, which
// is part of the `StreamMemory` of its server or client.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "piccolo/core/changes.hpp"
#include "piccolo/rpc/options.hpp"

namespace piccolo::rpc::detail {

// The buffers of each stream can hold about this much, so only larger messages are limited.
inline constexpr std::size_t small_message_bytes = std::size_t{16} << 10U;

constexpr std::size_t left_of(std::size_t limit, std::size_t used) noexcept {
  return limit - std::min(limit, used);
}

// How much room a request waits for after its decoding has stopped at `used`. Its full size is
// still unknown. To keep the attempts few, the room grows by at least a quarter each time, or by
// half of the way to the limit.
constexpr std::size_t room_for_next_attempt(std::size_t before, std::size_t used,
                                            std::size_t limit) noexcept {
  return std::max(used, before + std::min(before / 4, left_of(limit, before) / 2));
}

struct StreamBytes {
  std::size_t running = 0;
  std::size_t held_back = 0;  // of streams whose handlers have not started
};

struct StreamMemory {
  // Credit that has been promised to senders, and that they may fill at any time.
  struct Pool {
    std::size_t limit = 0;
    std::size_t used = 0;
  };

  explicit StreamMemory(const Options& options) noexcept
      : windows{options.memory_bytes_max / 4}, messages(windows) {}

  Pool windows;   // those above the first credit, which they keep until their streams end
  Pool messages;  // those that are larger than their windows, while they are received
  std::vector<Changes*> waiting;  // for `messages`
  StreamBytes bytes;
  std::function<void()> freed;  // if set, it is called whenever `bytes.running` has fallen
};

struct StreamAccount {
  explicit StreamAccount(StreamMemory& memory) noexcept : all(memory) {}

  bool try_take_window(std::size_t more) noexcept {
    StreamMemory::Pool& pool = all.windows;
    if (pool.used > 0 && pool.used + more > pool.limit) return false;
    pool.used += more;
    return true;
  }
  // A connection without a large message may overdraw the pool, so that stalled senders on other
  // connections cannot starve it.
  bool try_take_message(std::size_t size) noexcept {
    StreamMemory::Pool& pool = all.messages;
    if (pool.used > 0 && pool.used + size > (messages == 0 ? 2 : 1) * pool.limit) return false;
    pool.used += size;
    messages += size;
    return true;
  }

  StreamMemory& all;
  StreamBytes bytes;
  std::size_t messages = 0;  // its part of that pool
  std::size_t decoded = 0;   // its part of `DecodedMessages`
};

class StreamCharge {
 public:
  StreamCharge(StreamAccount& account, bool is_held_back) noexcept
      : account_(account), part_(is_held_back ? &StreamBytes::held_back : &StreamBytes::running) {}
  ~StreamCharge() { remove(bytes_); }
  StreamCharge(const StreamCharge&) = delete;
  StreamCharge& operator=(const StreamCharge&) = delete;

  void add(std::size_t count) noexcept {
    bytes_ += count;
    account_.bytes.*part_ += count;
    account_.all.bytes.*part_ += count;
  }
  void remove(std::size_t count) noexcept {
    bytes_ -= count;
    account_.bytes.*part_ -= count;
    account_.all.bytes.*part_ -= count;
    if (account_.all.freed) account_.all.freed();
  }
  // From now on, its bytes are those of a running stream, or again those of one that waits.
  void start() noexcept { move_to(&StreamBytes::running); }
  void hold_back() noexcept { move_to(&StreamBytes::held_back); }
  std::size_t bytes() const noexcept { return bytes_; }

 private:
  void move_to(std::size_t StreamBytes::* part) noexcept {
    const std::size_t count = bytes_;
    remove(count);
    part_ = part;
    add(count);
  }

  StreamAccount& account_;
  std::size_t StreamBytes::* part_;
  std::size_t bytes_ = 0;
};

}  // namespace piccolo::rpc::detail
