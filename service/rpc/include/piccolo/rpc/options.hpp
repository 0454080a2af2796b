#pragma once

// What `rpc::Peer` and `rpc::Server` have in common.

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::rpc {

// Makes a new connection secure: `Tls::connector(host)` or `Tls::acceptor()`. Null leaves it as it
// is.
using Wrap = std::function<Task<Result<Stream>>(Stream)>;

// The limits and timeouts of an RPC client or server.
// The two sides may have different ones. Constructors throw std::invalid_argument for a value
// outside of its range.
struct Options {
  static constexpr std::size_t unset = SIZE_MAX - 1;  // programs use SIZE_MAX for no limit

  // A connection is closed if nothing arrives for so long; both sides send heartbeats. It also
  // limits connecting and a handshake. From 100 ms to one day.
  Duration silence_timeout = std::chrono::seconds(10);
  // Of an encoded request or reply that this side receives. At most 1 GiB.
  std::size_t message_bytes_max = std::size_t{1} << 20U;

  // ---- a peer ----
  // The pause before it connects again doubles from `retry` to `retry_max`, less up to half.
  Duration retry = std::chrono::milliseconds(50);
  Duration retry_max = std::chrono::seconds(2);

  // ---- a server ----
  std::size_t connections_max = 1024;  // it closes further ones
  // Open requests. Further calls of a peer wait.
  std::size_t requests_per_connection_max = 128;
  // Set it to shed load: beyond so many open requests, calls fail with `overloaded`. Without it,
  // 4,096 handlers run at once, and further requests wait.
  std::size_t requests_max = unset;
  // At least four times `message_bytes_max`. Half of it is for encoded requests; beyond that, the
  // server does not read. The other half is for decoded requests, and for replies, whose sizes it
  // estimates from earlier ones; beyond that, requests wait. A large request may decode into all
  // the memory that is free, and waits if that is too little. It is refused if it decodes to more
  // than this whole limit. Streams are counted apart from
  // calls, against the same limit. Beyond it, new streams wait.
  std::size_t memory_bytes_max = std::size_t{256} << 20U;

  // ---- streams (streams.hpp) ----

  // How far a sender can be ahead of this side's `receive`, and so how much a stream carries in a
  // round trip. From 16 KiB to 1 GiB.
  std::size_t stream_window_bytes = std::size_t{256} << 10U;
  // A server refuses further ones with `overloaded`. Streams do not count as requests.
  std::size_t streams_per_connection_max = 1024;
  std::size_t streams_max = 4096;

  // ---- what a client receives ----

  // A reply, or a server's message in a stream, may always decode to `memory_bytes_max`, or to 64
  // times its size. Beyond that, it is refused if it decodes to more than this, or if the fields
  // that it lacks alone take so much.
  std::size_t decoded_bytes_max = std::size_t{1} << 30U;

  // ---- a server under overload ----

  // If true, a call that has waited for an eighth of its timeout, or for a second, and still cannot
  // start fails with `overloaded`. If false, it waits on. If it is not set, the server sheds load
  // unless `memory_bytes_max` has its default value.
  std::optional<bool> shed_load = std::nullopt;
};

namespace detail {

struct Access;

template <class Request>
concept IsRequest = requires {
  typename Request::Reply;
  std::integral_constant<std::size_t, std::string_view(Request::name).size()>();
};

template <class Request>
consteval bool check_request() {
  static_assert(
      IsRequest<Request>,
      "a request needs `static constexpr std::string_view name = \"...\";` and `using "
      "Reply = ...;`, which can be void; for a stream, use `on_stream` or `ClientStream`");
  if constexpr (IsRequest<Request>) {
    constexpr std::size_t size = std::string_view(Request::name).size();
    static_assert(size >= 1 && size <= 255, "the name of a request must have 1 to 255 bytes");
  }
  return IsRequest<Request>;
}

}  // namespace detail

}  // namespace piccolo::rpc
