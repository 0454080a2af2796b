#pragma once

// One connection, as both sides need it: hellos, frames, heartbeats and timeouts.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <system_error>

#include "channel.hpp"
#include "outbox.hpp"
#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/rpc/detail/frame_texts.hpp"
#include "piccolo/rpc/detail/wire.hpp"
#include "piccolo/rpc/options.hpp"

namespace piccolo::rpc::detail {

// Throws std::invalid_argument.
Options checked(const Options& options);
// Rounded up, and at least 1. 0 if it is too long.
std::uint32_t whole_milliseconds(Duration time) noexcept;

class Connection final : private Timer {
 public:
  class Owner {
   public:
    virtual void opened() {}
    // Returns false if the frame is not allowed here. It is valid during the call.
    virtual bool received(const Frame& frame) = 0;
    // If one of these returns false, the connection reads nothing until `resume`.
    virtual bool may_take_request() { return true; }
    virtual bool may_open_stream() { return true; }
    virtual bool may_buffer(std::size_t /*more_bytes*/) { return true; }
    // How long a request may wait for those. Then the connection calls `refuse_unread`, and
    // skips the request. Both only get its header. The latter returns false like `received`.
    virtual std::optional<Duration> longest_wait_of(const Frame& /*request*/) const { return {}; }
    virtual bool refuse_unread(const Frame& /*request*/) { return false; }
    // `input_bytes` or `output_bytes` may have changed.
    virtual void buffers_changed() noexcept = 0;

   protected:
    ~Owner() = default;
  };

  // With `is_wrapped`, reports cannot decode the bytes, so it logs the frames. `own` says who
  // this side is, and the connection fills in the rest of that hello.
  Connection(Env& env, const Options& options, Stream stream, Owner& owner, bool is_server,
             bool is_wrapped, Hello own);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Until the connection ends, or it is canceled. Returns why.
  Task<std::error_code> run();

  // Does not wait. Does nothing after `finish` or `close`.
  void send(const Frame& frame);
  // Drops a request or reply. Returns false if some of it may have been sent.
  bool withdraw(std::uint64_t id) noexcept { return outbox_.withdraw(id); }
  void resume() noexcept;
  // Sends the rest, and closes gracefully. `run` returns `end_of_stream` if nothing was lost.
  void finish() noexcept;
  void close(const std::error_code& why) noexcept;

  bool is_open() const noexcept { return theirs_.has_value() && !why_; }
  const Hello& theirs() const noexcept { return *theirs_; }  // after `opened`
  bool is_congested() const noexcept;
  std::size_t input_bytes() const noexcept;
  std::size_t output_bytes() const noexcept { return outbox_.bytes() + writing_.size(); }
  const Stream& stream() const noexcept { return stream_; }
  const Endpoint& remote() const noexcept { return remote_; }
  bool is_server() const noexcept { return is_server_; }

  // ---- for streams ----

  void wake_writer() noexcept { has_output_.notify(); }
  // The body of data must be one message.
  void log(std::string_view verb, const Frame& frame);

  Channels channels;  // its owner closes them

 private:
  Task<void> keep_reading();
  Task<void> keep_writing();
  Task<Result<void>> pause_reading();
  std::optional<Frame> waiting_request() const noexcept;
  void skip_request(const Frame& request);
  bool take_frames();
  bool is_flooded() const noexcept;
  bool may_take_request(std::size_t bytes);
  void take_hello(std::string_view bytes);
  bool make_room();
  void begin_large_data();
  std::span<std::byte> space() noexcept;
  void take_large_data(std::size_t new_bytes);
  void note_size(std::size_t frame_bytes) noexcept;
  void note_progress() noexcept;
  bool is_not_reading() const noexcept;
  bool dispatch(const Frame& frame);
  bool has_small_batch() const noexcept;
  Task<void> let_senders_add();
  void queue_stream_frames();
  void arm(Duration after) noexcept;
  void disarm() noexcept;
  void fire() noexcept override;

  Env& env_;
  const Options& options_;
  Stream stream_;
  const Endpoint remote_;
  Owner& owner_;
  const bool is_server_;
  const bool is_wrapped_;
  std::optional<Hello> theirs_;
  std::error_code why_;
  FrameTexts logged_frames_;

  ByteBuffer input_;
  std::size_t begin_ = 0;  // of the bytes that are not taken yet
  std::size_t end_ = 0;
  // A large data frame is read into a buffer of its own, which its stream then takes over.
  // Meanwhile, `input_` is empty.
  std::string large_data_;
  std::size_t large_data_end_ = 0;
  std::size_t to_skip_ = 0;  // the rest of a refused request
  // About how long the unread requests have waited. It grows while the reader is paused, and
  // shrinks while it is not.
  Duration lag_{0};
  TimePoint resumed_at_;
  Outbox outbox_;
  std::string writing_;
  Changes has_output_;
  Changes may_read_;
  Fiber* reader_ = nullptr;
  enum class Phase : std::uint8_t { open, finishing, flushed } phase_ = Phase::open;
  bool is_paused_ = false;   // the reader waits for `may_read_`
  bool is_resumed_ = false;  // since the reader last asked its owner
  bool has_taken_request_ = false;
  bool has_large_frames_ = false;

  // Time is counted in ticks, so that a process that was paused does not blame the other side.
  Duration tick_;
  Duration silent_for_{0};
  Duration stuck_for_{0};
  Duration awaited_for_{0};           // until the last timeout of the requests so far
  StreamBackend::Progress progress_;  // at the last tick
  bool has_sent_ = false;             // since the last tick
};

}  // namespace piccolo::rpc::detail
