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
  // Both must outlive it.
  ClientStream(Env& env, Stream& stream) : env_(env), stream_(stream) {}

  // Like `Stream::read_some`.
  Task<Result<std::size_t>> read_some(std::span<std::byte> buffer);
  // Like `write_all`. Stops reading when `backlog_max` bytes wait. Closes the stream if the write
  // is still not complete 30 seconds after that.
  Task<Result<void>> write(std::span<const std::byte> data, std::size_t backlog_max);

 private:
  Task<Result<void>> write_while_reading(std::span<const std::byte> data, std::size_t backlog_max);
  Task<void> fill_backlog(std::size_t backlog_max);

  Env& env_;
  Stream& stream_;
  std::deque<std::byte> backlog_;
};

}  // namespace piccolo::store
