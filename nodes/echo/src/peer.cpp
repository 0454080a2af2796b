#include <array>
#include <cstring>

#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/node/parts.hpp"

namespace piccolo {
namespace {

Task<void> write_message(Env& env, Stream& stream, std::span<const std::byte> message,
                         Result<void>* outcome) {
  *outcome = co_await write_all(stream, message);
  if (*outcome) env.log.debug("Wrote [{}] bytes to remote connection", message.size());
}

// Sends the message and reads its echo at the same time, because the message may be larger than all
// buffers on the way.
Task<Result<void>> exchange(Env& env, Stream& stream, std::span<const std::byte> message,
                            std::span<std::byte> echo) {
  Result<void> written;
  Scope writer(env.executor);
  writer.spawn(write_message(env, stream, message, &written));
  const auto read = co_await read_exactly(stream, echo);
  if (!read) writer.cancel();
  co_await writer.join();
  if (!read) co_return read;
  if (!written) co_return written;
  if (std::memcmp(message.data(), echo.data(), message.size()) != 0) {
    env.log.debug("Echo from [{}] differs from the message", stream.remote_endpoint());
    co_return failure(std::errc::bad_message);
  }
  co_return Result<void>();
}

// On a copy, the counter stays in a register. In a coroutine's frame, each byte could alias it.
Draws filled(Draws draws, std::span<std::byte> message) noexcept {
  draws.fill(message);
  return draws;
}

Task<Result<void>> send_messages(Env& env, Stream& stream, NodeState& node) {
  const NodeConfig& config = node.config;
  Draws draws = env.random.stream("node.message", stream.local_endpoint().port);
  const ByteBuffer written(config.limits.message_bytes);
  const ByteBuffer read(config.limits.message_bytes);
  const std::span<std::byte> message = written.bytes();
  const std::span<std::byte> echo = read.bytes();
  for (std::uint32_t count = 0; count < config.limits.messages; ++count) {
    draws = filled(draws, message);
    const auto done = co_await with_timeout(env.clock, config.timing.reply_timeout,
                                            exchange(env, stream, message, echo));
    if (!done) co_return done;
    if (count == 0) node.peer_log.echoed(env.log, stream.remote_endpoint());
  }
  co_return Result<void>();
}

// Keeps the stream open for `time`. Fails if the peer closes it earlier.
Task<Result<void>> hold(Env& env, Stream& stream, Duration time) {
  std::array<std::byte, 1> unexpected{};
  const auto got = co_await with_timeout(env.clock, time, stream.read_some(unexpected));
  if (!got && got.error() == std::errc::timed_out) co_return Result<void>();
  if (!got) co_return failure(got.error());
  if (*got == 0) co_return failure(Errc::end_of_stream);
  env.log.debug("[{}] sent more data than the echo", stream.remote_endpoint());
  co_return failure(std::errc::bad_message);
}

// Closes our direction and waits for the peer to close its own, so that no data is lost.
Task<Result<void>> shut_down(Env& env, Stream& stream, Duration timeout) {
  env.log.debug("Shutting down remote connection...");
  const auto ended = stream.shutdown_send();
  if (!ended) co_return ended;
  std::array<std::byte, 1> unexpected{};
  const auto got = co_await with_timeout(env.clock, timeout, stream.read_some(unexpected));
  if (!got) co_return failure(got.error());
  if (*got != 0) co_return failure(std::errc::bad_message);
  co_return Result<void>();
}

Task<Result<void>> converse(Env& env, Stream& stream, NodeState& node) {
  const NodeConfig& config = node.config;
  const auto sent = co_await send_messages(env, stream, node);
  if (!sent) co_return sent;
  const auto held = co_await hold(env, stream, config.timing.hold);
  if (!held) co_return held;
  co_return co_await shut_down(env, stream, config.timing.reply_timeout);
}

}  // namespace

Task<void> talk_to_peer(Env& env, Stream stream, NodeState& node, Mailbox<PeerEnd>& report) {
  const Endpoint peer = stream.remote_endpoint();
  const auto outcome = co_await converse(env, stream, node);
  stream.close();
  PeerEnd end;
  if (!outcome) {
    end = outcome.error();
    if (end == Errc::end_of_stream) {
      env.log.debug("HUP from [{}]", peer);
    } else {
      env.log.debug("Connection to [{}] failed: {}", peer, in_words(end));
    }
  }
  report.try_send(end);
}

}  // namespace piccolo
