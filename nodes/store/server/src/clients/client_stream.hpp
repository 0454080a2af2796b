#pragma once

// The stream of one client. Many client libraries send a whole pipeline before they read the first
// reply. Both sides would wait for each other when the socket buffers are full. So a write that
// makes no progress also reads, and keeps the requests for later.

#include <cstddef>
#include <deque>
#include <span>

#include "piccolo/core/env.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::store {

class ClientStream {
 public:
  static constexpr Duration full_backlog_time = std::chrono::seconds(30);

  // Called by the task that reads during a write.
  class Owner {
   public:
    // Returns the pause before the next read.
    virtual Clock::Sleep read_ahead(std::size_t bytes) = 0;
    // The backlog has been full for `full_backlog_time`.
    virtual void backlog_overflowed() = 0;

   protected:
    ~Owner() = default;
  };

  // All must outlive it.
  ClientStream(Env& env, Stream& stream, Owner& owner)
      : env_(env), stream_(stream), owner_(owner) {}

  std::size_t backlog() const noexcept { return backlog_.size(); }
  void drop_backlog() noexcept { backlog_.clear(); }

  // Like `Stream::read_some`.
  Task<Result<std::size_t>> read_some(std::span<std::byte> buffer);
  // Like `write_all`, and removes from `data` what was written. Stops reading when `backlog_max`
  // bytes wait.
  Task<Result<void>> write(std::span<const std::byte>& data, std::size_t backlog_max);
  // Writes the last bytes, and discards input until the client closes its side. Closing a socket
  // with unread input would reset it, and a client that is still sending would not read the error.
  Task<void> finish(std::span<const std::byte> data);

 private:
  Task<Result<void>> write_while_reading(std::span<const std::byte>& data, std::size_t backlog_max);
  Task<void> fill_backlog(std::size_t backlog_max);
  Task<void> discard_input();

  Env& env_;
  Stream& stream_;
  Owner& owner_;
  std::deque<std::byte> backlog_;
};

}  // namespace piccolo::store
