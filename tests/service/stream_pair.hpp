#pragma once

// `RpcPair`, with some streams.

#include "piccolo/rpc/streams.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test {

struct Chat {  // echoes
  static constexpr std::string_view name = "Chat";
  using ClientMessage = std::string;
  using ServerMessage = std::string;
  bool uses_grace = false;
  auto fields() { return std::tie(uses_grace); }
};
struct Feed {
  static constexpr std::string_view name = "Feed";
  using ServerMessage = std::string;
  enum class Then : std::uint8_t { succeed, fail, pass_on_end, raise, block };
  std::size_t count = 0;
  std::size_t bytes = 0;
  Then then = Then::succeed;
  auto fields() { return std::tie(count, bytes, then); }
};

inline std::string nth_message(std::size_t number, std::size_t bytes) {
  std::string text = std::to_string(number);
  text.resize(bytes, static_cast<char>('a' + number % 26));
  return text;
}

// The number of messages, which must be those of `nth_message`, and the end.
template <class Request>
Task<std::string> read_all(rpc::ClientStream<Request>& stream, std::size_t bytes) {
  for (std::size_t count = 0;; ++count) {
    const Result<std::string> message = co_await stream.receive();
    if (!message) co_return fmt::format("{} {}", count, outcome(message));
    if (*message != nth_message(count, bytes)) co_return "a wrong message";
  }
}

struct StreamPair : RpcPair {
  explicit StreamPair(Env& env, const rpc::Options& options = {}, Duration grace = 1h)
      : RpcPair(env, options, grace) {
    server.on_stream<Chat>(&chat);
    server.on_stream<Feed>(std::bind_front(&StreamPair::feed, this));
  }

  static Task<void> chat(const Chat& request, rpc::ServerStream<Chat>& stream) {
    if (request.uses_grace) stream.use_grace();
    for (;;) {
      const Result<std::string> message = co_await stream.receive();
      if (!message) co_return;
      co_await stream.send(*message);
    }
  }

  // It ignores errors, which must not make its stream look complete.
  Task<Result<void>> feed(const Feed& request, rpc::ServerStream<Feed>& stream) {
    for (std::size_t number = 0; number < request.count; ++number) {
      const Result<void> queued = co_await stream.send(nth_message(number, request.bytes));
      if (!queued) break;
      ++sent;
    }
    if (request.then == Feed::Then::fail) co_return failure(std::errc::permission_denied);
    if (request.then == Feed::Then::pass_on_end) co_return failure(Errc::end_of_stream);
    if (request.then == Feed::Then::raise) throw std::runtime_error("bad luck");
    if (request.then == Feed::Then::block) co_await block();
    co_return Result<void>();
  }

  std::size_t sent = 0;
};

}  // namespace piccolo::service_test
