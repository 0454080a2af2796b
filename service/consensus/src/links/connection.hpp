#pragma once

// One connection between two members. Both sides use it.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "links/codec.hpp"
#include "links/deadline_clock.hpp"
#include "links/frame.hpp"
#include "links/waiting.hpp"
#include "piccolo/consensus/detail/links.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::consensus::link {

// Must outlive its tasks. `self` describes this server, and may change.
class Connection {
 public:
  Connection(Env& env, Stream stream, const Hello& self, const LinkOptions& options,
             LinkHandler& handler, DeadlineClock& clock)
      : env_(env),
        stream_(std::move(stream)),
        self_(self),
        options_(options),
        handler_(handler),
        deadline_clock_(clock) {}

  Endpoint remote() const noexcept { return stream_.remote_endpoint(); }
  // Exchanges the first messages. Fails like `receive`.
  Task<Result<void>> introduce();
  // The latest that the peer has said about itself.
  const Hello& peer() const noexcept { return peer_.hello; }
  // The newest version of the protocol that both speak.
  std::uint16_t version() const noexcept {
    return std::min(options_.versions.newest, peer_.versions.newest);
  }
  // See `Links::wall_clock_of`.
  std::optional<WallTime> wall_clock_of_peer() const noexcept;
  // Sets the deadline of a request, if the peer knows those. Returns `ForwardResult::open_until`.
  TimePoint set_deadline(ForwardedRequest& request, Duration lifetime) const noexcept;
  // Whether these servers must refuse each other; and in words, with what to do about it.
  Conflict conflict() const noexcept;
  std::string describe_conflict() const;

  // Gives the next message, valid until the next call. Fails with `damaged_data`, with
  // `protocol_error` if there is a conflict, and with `timed_out` if nothing has arrived for
  // `idle_timeout`.
  Task<Result<Frame>> receive();

  // Adds a message to those that `write` sends. False if it is larger than `frame_bytes`.
  template <class... Message>
  bool add(FrameKind kind, const Message&... message) {
    const std::size_t before = queue_.size();
    const bool added = append_frame(queue_, kind, options_.frame_bytes,
                                    [&message...](std::string& to) { encode(to, message...); });
    added_ += queue_.size() - before;
    wake_.try_send(Wake());
    return added;
  }
  void add_hello();
  // Whether so much waits for the stream that nothing should be added.
  bool is_full() const noexcept { return added_ - taken_ >= options_.queue_bytes; }
  // Sends what is added, and a hello from time to time, until the stream fails.
  Task<Result<void>> write();

  // Positions in everything that was ever sent here: the end of what was added, and of what the
  // stream has taken.
  std::uint64_t added() const noexcept { return added_; }
  std::uint64_t taken() const noexcept { return taken_; }
  // Waits until the stream has taken everything that is added now.
  Task<Result<void>> all_taken();

  // The tasks that wait for replies to numbered messages.
  Waiting<ForwardResult>& calls() noexcept { return calls_; }
  std::uint64_t next_call() noexcept { return ++last_call_; }

  // Ends all waits, after `write` has ended. Calls without a reply get the result `unknown`.
  void close() noexcept;
  bool is_closed() const noexcept { return is_closed_; }

 private:
  struct Wake {};

  Task<Result<void>> write_queue();
  void report_progress();
  ProtocolVersions versions() const noexcept;

  Env& env_;
  Stream stream_;
  const Hello& self_;
  const LinkOptions& options_;
  LinkHandler& handler_;
  DeadlineClock& deadline_clock_;
  TimePoint hello_arrived_at_;
  TimePoint next_report_;
  Introduction peer_;
  FrameReader reader_;
  std::string queue_;
  std::string writing_;  // taken from the queue
  std::uint64_t added_ = 0;
  std::uint64_t taken_ = 0;
  Mailbox<Wake> wake_{1};
  Waiting<Wake> writes_;  // by the position that the stream must have taken
  Waiting<ForwardResult> calls_;
  std::uint64_t last_call_ = 0;
  bool has_hello_ = false;  // of the peer
  bool is_closed_ = false;
};

}  // namespace piccolo::consensus::link
