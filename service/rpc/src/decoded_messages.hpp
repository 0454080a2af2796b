#pragma once

// Limits the memory of the messages that the handlers of a server's streams have received. A
// message counts with the items of its containers, which can be far larger than their encoding,
// until its handler calls `receive` again, or ends. The handler may have dropped it long before, so
// this memory never keeps a new stream from starting.
//
// The size of a message is only known once it has been decoded. If it does not fit then, the
// decoded message is dropped, and its bytes wait in the stream until there is room.
//
// Like the decoded requests of calls, large messages have half of the limit. A connection that
// holds none may use the other half too, so that one client cannot starve the others. Handlers may
// wait for each other's messages, so the oldest one is let through if nothing moves for a long
// time.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <utility>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/clock.hpp"
#include "stream_memory.hpp"

namespace piccolo::rpc::detail {

// A stream that has waited this long for memory is mentioned in the log.
inline constexpr Duration long_stream_wait = std::chrono::seconds(10);

class DecodedMessages final : private Timer {
 public:
  // The message that one stream's handler holds, or waits for.
  class Claim {
   public:
    // `readable` is notified when a message that has waited may be delivered.
    Claim(DecodedMessages& all, StreamAccount& account, Changes& readable) noexcept
        : all_(all), account_(account), readable_(readable) {}
    ~Claim() { release(); }
    Claim(const Claim&) = delete;
    Claim& operator=(const Claim&) = delete;

    // If this returns false, try again with the same message once it no longer waits.
    bool try_deliver(std::size_t bytes);
    bool is_waiting() const noexcept { return state_ == State::waiting; }
    bool is_delivered() const noexcept { return state_ == State::delivered; }
    void release() noexcept;

   private:
    friend class DecodedMessages;
    bool has_room() const noexcept;
    void grant() noexcept;

    DecodedMessages& all_;
    StreamAccount& account_;
    Changes& readable_;
    // `bytes_` are counted in the states `granted` and `delivered`.
    enum class State : std::uint8_t { none, waiting, granted, delivered } state_ = State::none;
    std::size_t bytes_ = 0;              // 0 for a small message
    std::list<Claim*>::iterator place_;  // while it waits
  };

  // `stalled` is called whenever a message is let through although there is no room.
  DecodedMessages(Clock& clock, std::size_t limit, std::function<void()> stalled) noexcept
      : clock_(clock), limit_(limit), stalled_(std::move(stalled)) {}
  ~DecodedMessages() = default;  // the last claim has disarmed the timer
  DecodedMessages(const DecodedMessages&) = delete;
  DecodedMessages& operator=(const DecodedMessages&) = delete;

  std::size_t bytes() const noexcept { return used_; }

 private:
  void leave_queue(Claim& claim) noexcept;
  void wake(Claim& claim) noexcept;
  void restart_timer() noexcept;
  void fire() noexcept override;

  Clock& clock_;
  const std::size_t limit_;
  const std::function<void()> stalled_;
  std::size_t used_ = 0;     // by large messages
  std::list<Claim*> queue_;  // oldest first; none of them has room
};

}  // namespace piccolo::rpc::detail
