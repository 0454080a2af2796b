#include "clients/client_stream.hpp"

#include <algorithm>

#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::store {
namespace {

// Only a write that waits for this long gets a second task, which reads.
constexpr Duration blocked_write_time = std::chrono::milliseconds(100);
constexpr std::size_t read_ahead_bytes = 16 << 10;

}  // namespace

Task<Result<std::size_t>> ClientStream::read_some(std::span<std::byte> buffer) {
  if (backlog_.empty()) co_return co_await stream_.read_some(buffer);
  const std::size_t bytes = std::min(buffer.size(), backlog_.size());
  const auto end = backlog_.begin() + static_cast<std::ptrdiff_t>(bytes);
  std::copy(backlog_.begin(), end, buffer.data());
  backlog_.erase(backlog_.begin(), end);
  co_return bytes;
}

Task<Result<void>> ClientStream::write(std::span<const std::byte>& data, std::size_t backlog_max) {
  while (!data.empty()) {
    const auto taken =
        co_await with_timeout(env_.clock, blocked_write_time, stream_.write_some(data));
    if (!taken && taken.error() != std::errc::timed_out) co_return failure(taken.error());
    if (!taken) co_return co_await write_while_reading(data, backlog_max);
    data = data.subspan(*taken);
  }
  co_return Result<void>();
}

Task<Result<void>> ClientStream::write_while_reading(std::span<const std::byte>& data,
                                                     std::size_t backlog_max) {
  Scope reader(env_.executor);
  reader.spawn(fill_backlog(backlog_max));
  Result<void> written;
  while (written && !data.empty()) {
    const auto taken = co_await stream_.write_some(data);
    if (taken) {
      data = data.subspan(*taken);
    } else {
      written = failure(taken.error());
    }
  }
  reader.cancel();
  co_await reader.join();
  co_return written;
}

Task<void> ClientStream::fill_backlog(std::size_t backlog_max) {
  const ByteBuffer memory(read_ahead_bytes);
  const std::span<std::byte> buffer = memory.bytes();
  while (backlog_.size() < backlog_max) {
    const auto got = co_await stream_.read_some(buffer);
    if (!got || *got == 0) co_return;  // a later read finds the end again
    backlog_.insert(backlog_.end(), buffer.data(), buffer.data() + *got);
    const auto paused = co_await owner_.read_ahead(*got);
    if (!paused) co_return;
  }
  const auto slept = co_await env_.clock.sleep_for(full_backlog_time);
  if (slept) owner_.backlog_overflowed();
}

Task<void> ClientStream::finish(std::span<const std::byte> data) {
  Scope reader(env_.executor);
  reader.spawn(discard_input());
  Result<void> done = co_await write_all(stream_, data);
  if (done) done = stream_.shutdown_send();
  if (!done) reader.cancel();
  co_await reader.join();
}

Task<void> ClientStream::discard_input() {
  const ByteBuffer memory(read_ahead_bytes);
  const std::span<std::byte> buffer = memory.bytes();
  for (;;) {
    const auto got = co_await stream_.read_some(buffer);
    if (!got || *got == 0) co_return;
    const auto paused = co_await owner_.read_ahead(*got);
    if (!paused) co_return;
  }
}

}  // namespace piccolo::store
