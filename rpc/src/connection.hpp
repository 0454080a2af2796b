#pragma once

// One connection, as both sides need it: hellos, frames, heartbeats and timeouts.

#include <cstddef>
#include <optional>
#include <string>
#include <system_error>

#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/env.hpp"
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
    // `buffered_bytes` or `is_congested` may have changed.
    virtual void buffers_changed() noexcept = 0;

   protected:
    ~Owner() = default;
  };

  // With `is_wrapped`, reports cannot decode the bytes, so it logs the frames.
  Connection(Env& env, const Options& options, Stream stream, Owner& owner, bool is_server,
             bool is_wrapped);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Until the connection ends, or it is canceled. Returns why.
  Task<std::error_code> run();

  // Does not wait. Does nothing after `finish` or `close`.
  void send(const Frame& frame);
  // Sends the rest, and closes when the other side has, or soon after.
  void finish() noexcept;
  void close(const std::error_code& why) noexcept;

  bool is_open() const noexcept { return theirs_.has_value() && !why_; }
  const Hello& theirs() const noexcept { return *theirs_; }  // after `opened`
  bool is_congested() const noexcept;
  std::size_t buffered_bytes() const noexcept;
  const Stream& stream() const noexcept { return stream_; }
  const Endpoint& remote() const noexcept { return remote_; }

 private:
  Task<void> keep_reading();
  Task<void> keep_writing();
  void take_frames();
  void take_hello(std::string_view bytes);
  void make_room();
  void log(std::string_view verb, const Frame& frame) const;
  void arm(Duration after) noexcept;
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

  ByteBuffer input_;
  std::size_t begin_ = 0;  // of the bytes that are not taken yet
  std::size_t end_ = 0;
  std::string queued_;
  std::string writing_;
  Changes has_output_;
  Changes has_written_;
  bool is_finishing_ = false;
  bool is_lingering_ = false;

  // Time is counted in ticks, so that a process that was paused does not blame the other side.
  Duration tick_;
  Duration silent_for_{0};
  Duration stuck_for_{0};
  bool has_sent_ = false;  // since the last tick
};

}  // namespace piccolo::rpc::detail
