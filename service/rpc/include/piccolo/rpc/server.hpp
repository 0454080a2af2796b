#pragma once

// The serving side.
//
//   rpc::Server server(env);
//   server.on<Put>([&](const Put& put) { return store.put(put); });
//   co_await server.run(Endpoint(Address(), 7000), 500ms);
//
// A client that sends garbage or too long a message, that is silent, or that does not read, loses
// its connection. The log has the reason. If the server is busy, calls wait, unless
// `Options::requests_max` or `shed_load` tells it to refuse them.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "piccolo/core/detail/owned_tasks.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/rpc/codec.hpp"
#include "piccolo/rpc/detail/shape_of.hpp"
#include "piccolo/rpc/error.hpp"
#include "piccolo/rpc/options.hpp"

namespace piccolo::rpc {

// Tells an RPC handler who has called it.
// Valid until the handler has ended.
struct Caller {
  Endpoint address;
  const Stream* stream = nullptr;  // for `tls::peer_name`; closed if the connection was lost
  // The `PeerOptions::identity` of the calling member; empty for other clients. The caller only
  // claims it, so it protects against mistakes. Against an attacker, check `tls::peer_name`.
  std::string_view identity = {};
};

namespace detail {

// A request, as the code that knows its type sees it.
class Incoming {
 public:
  // How much memory the decoded request may take at the moment.
  virtual std::size_t room() const noexcept = 0;
  // `is_valid` tells a bad request from an error of the handler.
  virtual void decoded(bool is_valid, const DecodeBudget& budget) = 0;

  std::string body;
  const Caller* caller = nullptr;
  const Options* limits = nullptr;
  // Set before `decoded` if the request has lacked room. Its handler is not called, and `body` is
  // kept for the next attempt.
  bool is_postponed = false;

 protected:
  ~Incoming() = default;
};

using AnyHandler = std::function<Task<Result<std::string>>(Incoming&)>;

template <class Request>
Result<Request> decode_request(Incoming& incoming) {
  static_cast<void>(&Codec<Request>::encode);  // reports a type without an encoding
  // A user's codec may need a string that it can change.
  constexpr bool only_reads = requires { Codec<Request>::decode(std::as_const(incoming.body)); };
  // NOLINTNEXTLINE(misc-const-correctness): for any codec
  std::conditional_t<only_reads, const std::string&, std::string> body = incoming.body;
  DecodeBudget budget(*incoming.limits, body.size(), Receiver::server, incoming.room());
  Result<Request> request = Codec<Request>::decode(body);
  incoming.is_postponed = budget.lacks_room();
  if (incoming.is_postponed) {
    incoming.decoded(false, budget);
    return failure(std::errc::not_enough_memory);
  }
  std::string().swap(incoming.body);
  incoming.decoded(request.has_value(), budget);
  return request;
}

template <class Handler, class Request>
  requires std::is_invocable_v<Handler&, Request> ||
           std::is_invocable_v<Handler&, Request, const Caller&>
auto call_handler(Handler& handler, Request& request, const Caller& caller) {
  if constexpr (std::is_invocable_v<Handler&, Request>) {
    return handler(std::move(request));
  } else {
    return handler(std::move(request), caller);
  }
}

template <class Returned, class Reply>
concept Answers =
    std::is_same_v<Returned, Task<Result<Reply>>> || std::is_same_v<Returned, Task<Reply>> ||
    std::is_same_v<Returned, Reply> || std::is_convertible_v<Returned, Result<Reply>>;

template <class Handler, class Request>
concept Handles = requires(Handler& handler, Request& request, const Caller& caller) {
  { detail::call_handler(handler, request, caller) } -> Answers<typename Request::Reply>;
};

template <class Request, class Handler>
Task<Result<std::string>> answer(Handler* handler, Incoming* incoming) {
  using Reply = Request::Reply;
  const Caller* const caller = incoming->caller;
  Result<Request> request = detail::decode_request<Request>(*incoming);
  if (!request) co_return failure(request.error());
  using Returned = decltype(detail::call_handler(*handler, *request, *caller));
  Result<Reply> reply;
  if constexpr (std::is_same_v<Returned, Task<void>>) {
    co_await detail::call_handler(*handler, *request, *caller);
  } else if constexpr (is_a<Returned, Task>) {
    auto returned = co_await detail::call_handler(*handler, *request, *caller);
    reply = std::move(returned);
  } else if constexpr (std::is_void_v<Returned>) {
    detail::call_handler(*handler, *request, *caller);
  } else {
    reply = detail::call_handler(*handler, *request, *caller);
  }
  if constexpr (std::is_same_v<Returned, Task<Reply>>) {  // it cannot say that it has given up
    const Fiber* const fiber = co_await this_fiber();
    if (fiber->cancel_requested()) co_return failure(std::errc::operation_canceled);
  }
  if (!reply) co_return failure(reply.error());
  if constexpr (std::is_void_v<Reply>) {
    co_return std::string();
  } else {
    co_return Codec<Reply>::encode(*reply);
  }
}

}  // namespace detail

// Serves typed RPC calls and streams, and runs a handler for each request.
// Destroying it ends `run` at once, without a drain, and destroys its handlers where they wait. So
// declare it after the objects that they use. A handler must not destroy its own server.
class Server {
 public:
  explicit Server(Env& env, Wrap wrap = nullptr, const Options& options = {});
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // `handler` takes the request, by value or as a constant reference that is valid until it has
  // ended, and optionally a `const Caller&`. It returns `Task<Result<Reply>>`, `Task<Reply>`,
  // `Result<Reply>` or `Reply`. Throws std::invalid_argument if the name has a handler already.
  //
  // Each request is a task of its own, so they run in any order. It is canceled when its caller
  // gives up or is lost; protect work that must finish with `with_grace`. The caller gets the error
  // of a handler if it is a `std::errc` or `piccolo::Errc`, and otherwise `handler_failed`. For
  // real, an exception only fails its request; in a simulation, it fails the run.
  template <class Request, class Handler>
  void on(Handler handler) {
    if constexpr (detail::check_request<Request>()) {
      static_assert(detail::Handles<Handler, Request>,
                    "a handler must take `const Request&`, and return "
                    "`Task<Result<Request::Reply>>` or `Request::Reply`");
      if constexpr (detail::Handles<Handler, Request>) {
        static_cast<void>(&detail::is_registered<Request, void, typename Request::Reply>);
        using Reply = std::conditional_t<std::is_void_v<typename Request::Reply>, bool,
                                         typename Request::Reply>;
        add(Request::name, std::is_trivially_copyable_v<Reply> ? sizeof(Reply) : SIZE_MAX,
            [kept = std::make_shared<Handler>(std::move(handler))](detail::Incoming& incoming) {
              return detail::answer<Request>(kept.get(), &incoming);
            });
      }
    }
  }

  // The same for a stream: include piccolo/rpc/streams.hpp.
  template <class Request, class Handler>
  void on_stream(Handler handler);

  // Tells each client who this node is; call it before `run`. A server that runs on the listener of
  // a peer set needs no such call. Throws std::invalid_argument if it has more than 200 bytes.
  void set_identity(std::string identity);

  // Serves until it is canceled, and listens again after errors. Then it drains: it closes the
  // port, refuses new requests with `shutting_down`, and gives open ones `grace` to finish and to
  // deliver their replies. The rest are canceled, and awaited.
  Task<void> run(Endpoint local, SaturatedDuration grace);
  // The same for a port that is open already.
  Task<void> run(Listener listener, SaturatedDuration grace);

  // For metrics.
  std::size_t connections() const noexcept;
  std::size_t open_requests() const noexcept;
  std::size_t memory_bytes() const noexcept;  // as for `Options::memory_bytes_max`

  class Impl;

 private:
  friend struct detail::Access;

  // `reply_bytes` is the first estimate of a reply.
  void add(std::string_view name, std::size_t reply_bytes, detail::AnyHandler handler);

  std::unique_ptr<Impl> impl_;
  piccolo::detail::OwnedTasks tasks_;
};

}  // namespace piccolo::rpc
