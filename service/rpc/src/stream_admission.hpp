#pragma once

// Decides when a server starts the handler of a stream.
//
// `send` encodes its message at once, so a running handler can always take memory for one more
// message. The only way to limit the memory of streams is therefore to let new ones wait:
//
// * Normally, a connection may take half of what is left of three quarters of the limit.
// * A stream for which its client waits may use all of those three quarters. Otherwise a client
// that
//   reads its streams in another order than it has opened them would wait forever.
// * The last quarter is for connections that hold very little, so no client can starve the others.
// * A stream whose request does not fit into the free memory when it is decoded waits again.

#include <cstddef>
#include <list>

#include "piccolo/core/clock.hpp"
#include "stream_memory.hpp"

namespace piccolo::rpc::detail {

class StreamAdmission final : private Timer {
 public:
  // A stream that wants to start. It leaves the queue when it is destroyed.
  class Applicant {
   public:
    Applicant(StreamAdmission& admission, const StreamAccount& account) noexcept
        : admission_(admission), account_(account) {}
    Applicant(const Applicant&) = delete;
    Applicant& operator=(const Applicant&) = delete;

    // If this returns false, the stream is in the queue. Wait for `turn`, and then try again.
    bool try_start();
    void leave_queue() noexcept;

    Changes turn;

   protected:
    ~Applicant() { leave_queue(); }
    // Decoding its request has stopped at this size for lack of room.
    void postpone(std::size_t bytes) noexcept {
      needed_room_ = room_for_next_attempt(needed_room_, bytes, admission_.limit_);
    }

   private:
    friend class StreamAdmission;
    virtual std::size_t expected_bytes() const noexcept = 0;
    virtual bool is_awaited() const noexcept = 0;  // its client waits for it

    StreamAdmission& admission_;
    const StreamAccount& account_;
    std::list<Applicant*>::iterator place_;
    std::size_t needed_room_ = 0;
    bool is_queued_ = false;
  };

  StreamAdmission(Clock& clock, StreamMemory& memory, std::size_t limit) noexcept
      : clock_(clock), memory_(memory), limit_(limit) {}
  ~StreamAdmission() = default;  // the last applicant has disarmed the timer
  StreamAdmission(const StreamAdmission&) = delete;
  StreamAdmission& operator=(const StreamAdmission&) = delete;

  // A request cannot stay unread without holding up the calls behind it. So if the streams that
  // wait have too many large requests, a further one must be refused.
  bool has_room_to_wait(const StreamAccount& account, std::size_t request_bytes) const noexcept;
  // How much memory a decoded request may take while the other running streams hold so much.
  std::size_t room_beside(std::size_t held) const noexcept;
  // Looks for a stream that can start, in a later event.
  void review() noexcept;

 private:
  bool may_start(const Applicant& applicant) const noexcept;
  void fire() noexcept override;

  Clock& clock_;
  StreamMemory& memory_;
  const std::size_t limit_;
  std::list<Applicant*> queue_;  // oldest first
};

}  // namespace piccolo::rpc::detail
