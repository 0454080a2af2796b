#pragma once

// One side of a stream, without the types of its messages.

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "piccolo/core/changes.hpp"
#include "piccolo/rpc/peer.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc::detail {

class MessagePipe {
 public:
  MessagePipe(const Options& how, Receiver side) noexcept : options(how), receiver(side) {}
  virtual ~MessagePipe() = default;
  MessagePipe(const MessagePipe&) = delete;
  MessagePipe& operator=(const MessagePipe&) = delete;

  virtual Task<Result<void>> send(std::string message) = 0;
  virtual void finish() noexcept = 0;
  // The next message, valid until `try_pop` or a wait; or the end. If there is neither, wait for
  // `readable`.
  virtual std::optional<Result<std::string_view>> peek() = 0;
  // Removes the message that `peek` has returned. Returns false if there is no room for it in its
  // decoded form; then drop that, and wait for `readable`.
  virtual bool try_pop(std::size_t decoded_bytes) = 0;
  // Ends the stream in both directions, because a message cannot be delivered.
  virtual void fail(const std::error_code& error) noexcept = 0;

  const Options& options;
  const Receiver receiver;
  Changes readable;
};

class IncomingStream : public Incoming {
 public:
  MessagePipe* pipe = nullptr;
  bool is_admitted = false;  // set by `decoded`
  bool uses_grace = false;
  bool is_draining = false;

 protected:
  ~IncomingStream() = default;
};

using StreamHandler = std::function<Task<Result<void>>(IncomingStream&)>;

void add_stream_handler(Server& server, std::string_view name, StreamHandler handler);
std::unique_ptr<MessagePipe> open_stream(Peer& peer, std::string_view name, std::string body,
                                         Duration timeout);

template <class Request>
concept ClientSends = requires { typename Request::ClientMessage; };
template <class Request>
concept ServerSends = requires { typename Request::ServerMessage; };

template <class Request>
struct ClientMessageOf : std::type_identity<std::monostate> {};
template <ClientSends Request>
struct ClientMessageOf<Request> : std::type_identity<typename Request::ClientMessage> {};
template <class Request>
struct ServerMessageOf : std::type_identity<std::monostate> {};
template <ServerSends Request>
struct ServerMessageOf<Request> : std::type_identity<typename Request::ServerMessage> {};

template <class Request>
consteval bool check_stream() {
  static_assert(ClientSends<Request> || ServerSends<Request>,
                "the request of a stream needs `using ServerMessage = ...;`, `using ClientMessage "
                "= ...;` or both");
  constexpr std::size_t size = std::string_view(Request::name).size();
  static_assert(size >= 1 && size <= 255, "the name of a request must have 1 to 255 bytes");
  return true;
}

// Returns nothing if the message has to wait.
template <class Message>
std::optional<Result<Message>> take_message(MessagePipe& pipe, std::string_view bytes) {
  static_cast<void>(&Codec<Message>::encode);  // reports a type without an encoding
  // A user's codec may need a string.
  constexpr bool takes_view = requires { Codec<Message>::decode(bytes); };
  // NOLINTNEXTLINE(misc-const-correctness): for any codec
  std::conditional_t<takes_view, std::string_view, std::string> input(bytes);
  DecodeBudget budget(pipe.options, bytes.size(), pipe.receiver);
  Result<Message> message = Codec<Message>::decode(input);
  if (message) {
    // The budget leaves out strings, which are no larger than their encoding.
    if (!pipe.try_pop(budget.used())) return std::nullopt;
  } else {
    message =
        budget.is_exceeded() ? failure(Errc::message_too_long) : failure(std::errc::bad_message);
    pipe.fail(message.error());
  }
  return message;
}

template <class Message>
Task<Result<Message>> receive_message(MessagePipe* pipe) {
  Fiber* const fiber = co_await this_fiber();
  while (!fiber->gives_up()) {
    if (fiber->is_held()) {
      co_await piccolo::detail::Turn();
      continue;
    }
    const std::optional<Result<std::string_view>> next = pipe->peek();
    if (next && !*next) co_return failure(next->error());
    if (next) {
      std::optional<Result<Message>> message = detail::take_message<Message>(*pipe, **next);
      if (message) {
        fiber->took_effect();
        co_return *std::move(message);
      }
    }
    co_await pipe->readable.wait();
  }
  co_return failure(std::errc::operation_canceled);
}

}  // namespace piccolo::rpc::detail
