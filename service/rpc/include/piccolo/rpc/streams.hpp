#pragma once

// Streams of messages, in one direction or in both: docs/guide/rpc.md#streams.
//
//   struct Tail {
//     static constexpr std::string_view name = "Tail";
//     using ServerMessage = std::string;  // and `ClientMessage`, if the client sends too
//     std::uint64_t after = 0;
//     auto fields() { return std::tie(after); }
//   };
//
//   server.on_stream<Tail>([&](const Tail& request, rpc::ServerStream<Tail>& stream) { ... });
//
//   rpc::ClientStream stream(peer, Tail{7});
//   const Result<std::string> line = co_await stream.receive();
//
// Messages arrive once and in order, until the stream ends. Only `Errc::end_of_stream` means that
// all of the other side's messages have arrived. A handler may succeed without reading all of the
// client's. A message that is too long or cannot be decoded ends the stream, with
// `message_too_long` or `bad_message`.
//
// `send` encodes its message at once, and throws like `Codec::encode`. It waits while the receiver
// is a window behind. Its success only means that the message is queued. A `send` or `receive` that
// is canceled, as by `with_timeout` or `race`, has no effect on the stream. Several tasks may use
// one stream, which must outlive their waits.
//
// While the streams of a server hold too much memory, the handler of a new one waits to be started.
// A message that a handler has received counts as such memory until the handler calls `receive`
// again, or ends. At the limit, a `receive` of a large message waits too.

#include <memory>

#include "piccolo/rpc/detail/message_pipe.hpp"
#include "piccolo/rpc/rpc.hpp"

namespace piccolo::rpc {

enum class StreamError : std::uint8_t {
  drained = 13,           // the server shuts down, and has delivered what its handler had sent
  streams_not_supported,  // the server is of a release before 0.5.0
};

std::error_code make_error_code(StreamError error) noexcept;

// The client's end of an RPC stream.
// Destroying it before its end cancels the handler, and drops unsent messages. If its peer is
// destroyed first, the stream fails as if the connection were lost.
template <class Request>
class ClientStream {
  static_assert(detail::check_stream<Request>());

 public:
  using Sent = detail::ClientMessageOf<Request>::type;
  using Received = detail::ServerMessageOf<Request>::type;

  // Opens the stream as soon as the peer is connected, and at most once. `timeout` is for the whole
  // stream, on both sides.
  ClientStream(Peer& peer, const Request& request, SaturatedDuration timeout = Duration::max())
      : pipe_(detail::open_stream(peer, Request::name, Codec<Request>::encode(request), timeout)) {
    static_cast<void>(&detail::is_registered<Request, Sent, Received>);
  }

  // Fails with the error that has ended the stream; after `finish` or a complete end, with
  // `broken_pipe`.
  [[nodiscard]] Task<Result<void>> send(const Sent& message)
    requires detail::ClientSends<Request>
  {
    return pipe_->send(Codec<Sent>::encode(message));
  }
  // Tells the server that no more messages follow. Then `receive` until the end.
  void finish() noexcept { pipe_->finish(); }
  // After the last message, it keeps failing: with `end_of_stream` if the handler has succeeded,
  // and otherwise with a `StreamError`, or like `Peer::call`.
  [[nodiscard]] Task<Result<Received>> receive() {
    return detail::receive_message<Received>(pipe_.get());
  }

 private:
  std::unique_ptr<detail::MessagePipe> pipe_;
};

// The handler's end of an RPC stream.
// A handler takes `const Request&` and `ServerStream<Request>&`, which are valid until it has
// ended, and returns `Task<void>` or `Task<Result<void>>`. The stream is complete if it succeeds
// without having been canceled. It is canceled like that of a call, and also when the server begins
// to drain.
template <class Request>
class ServerStream {
  static_assert(detail::check_stream<Request>());

 public:
  using Sent = detail::ServerMessageOf<Request>::type;
  using Received = detail::ClientMessageOf<Request>::type;

  explicit ServerStream(detail::IncomingStream& incoming) noexcept : incoming_(&incoming) {
    static_cast<void>(&detail::is_registered<Request, Received, Sent>);
  }

  [[nodiscard]] Task<Result<void>> send(const Sent& message)
    requires detail::ServerSends<Request>
  {
    return incoming_->pipe->send(Codec<Sent>::encode(message));
  }
  // Fails with `end_of_stream` after the client's `finish`.
  [[nodiscard]] Task<Result<Received>> receive()
    requires detail::ClientSends<Request>
  {
    return detail::receive_message<Received>(incoming_->pipe);
  }

  // For a stream that ends by itself, such as an upload: from now on, a drain leaves it the
  // server's grace to do so.
  void use_grace() noexcept { incoming_->uses_grace = true; }
  bool is_draining() const noexcept { return incoming_->is_draining; }
  const Caller& caller() const noexcept { return *incoming_->caller; }

 private:
  detail::IncomingStream* incoming_;
};

namespace detail {

template <class Handler, class Request, class Outcome>
concept HandlesStream =
    std::is_invocable_r_v<Task<Outcome>, Handler&, const Request&, ServerStream<Request>&>;

template <class Request, class Handler>
Task<Result<void>> serve_stream(Handler* handler, IncomingStream* incoming) {
  const Result<Request> request = detail::decode_request<Request>(*incoming);
  ServerStream<Request> stream(*incoming);
  Result<void> outcome;
  if (!incoming->is_admitted) co_return outcome;
  if constexpr (HandlesStream<Handler, Request, void>) {
    co_await (*handler)(*request, stream);
  } else if constexpr (HandlesStream<Handler, Request, Result<void>>) {
    outcome = co_await (*handler)(*request, stream);
  } else {
    static_assert(sizeof(Handler) == 0,
                  "the handler of a stream must take `const Request&` and "
                  "`rpc::ServerStream<Request>&`, and return `Task<void>` or `Task<Result<void>>`");
  }
  co_return outcome;
}

}  // namespace detail

template <class Request, class Handler>
void Server::on_stream(Handler handler) {
  detail::add_stream_handler(
      *this, Request::name,
      [kept = std::make_shared<Handler>(std::move(handler))](detail::IncomingStream& incoming) {
        return detail::serve_stream<Request>(kept.get(), &incoming);
      });
}

}  // namespace piccolo::rpc

template <>
struct std::is_error_code_enum<piccolo::rpc::StreamError> : std::true_type {};
