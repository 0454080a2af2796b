#pragma once

// The calling side. A peer keeps one connection to a server, and many calls share it. While that
// server drains, new calls go to the next one at its address.
//
//   rpc::Client client(env, HostPort("n1", 7000));
//   scope.spawn(client.run());
//   const Result<Put::Reply> reply = co_await client.call(put, 2s);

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

// Makes RPC calls to one server; outside a peer set, new code calls it `rpc::Client`.
// Destroying it ends `run` at once. Its pending calls then fail with `operation_canceled`, and its
// streams fail as if the connection were lost.
class Peer {
 public:
  Peer(Env& env, HostPort address, Wrap wrap = nullptr, const Options& options = {});
  ~Peer();
  Peer(const Peer&) = delete;
  Peer& operator=(const Peer&) = delete;

  // Connects, and again whenever the connection is lost, until it is canceled. Calls only work
  // while it runs, so cancel it after the tasks that call.
  Task<void> run();
  // Whether the server has answered, and has not been lost or begun to shut down since.
  bool is_connected() const noexcept;
  // The identity of the connected server (`Server::set_identity`). It is empty if there is none.
  std::string identity() const;

  // Returns `Task<Result<Request::Reply>>`. The request is encoded at once, and executed at most
  // once. `timeout` includes the wait for a connection. At the timeout, or if this task is
  // canceled, the server cancels the handler.
  //
  // Fails with `not_connected` if the request never reached the server; with `timed_out`,
  // `connection_reset` or `operation_canceled` if it may have been executed; with an `rpc::Error`;
  // or with the error of the handler. `may_have_been_executed` tells for each.
  template <class Request>
  [[nodiscard]] auto call(const Request& request, SaturatedDuration timeout) {
    return tasks_.own(start(request, timeout, false));
  }
  // The same, at least once: tries again, with backoff, after `not_connected`, `timed_out`,
  // `connection_reset`, `overloaded` and `shutting_down`. `timeout` is for each try. After a
  // failure, an earlier try may have been executed.
  template <class Request>
  [[nodiscard]] auto call_with_retries(const Request& request, SaturatedDuration timeout) {
    return tasks_.own(start(request, timeout, true));
  }
  // The earlier name of `call_with_retries`.
  template <class Request>
  [[nodiscard]] auto insist(const Request& request, SaturatedDuration timeout) {
    return call_with_retries(request, timeout);
  }

  class Impl;

 private:
  friend struct detail::Access;

  template <class Request>
  auto start(const Request& request, Duration timeout, bool insists) {
    if constexpr (detail::check_request<Request>()) {
      using Reply = Request::Reply;
      static_cast<void>(&detail::is_registered<Request, void, Reply>);
      try {
        return decoded<Reply>(
            Request::name,
            exchange(Request::name, Codec<Request>::encode(request), timeout, insists));
      } catch (const detail::TooDeep& error) {
        return decoded<Reply>(Request::name, refuse(Request::name, error.what()));
      }
    } else {
      return decoded<void>({}, exchange({}, {}, timeout, insists));
    }
  }
  template <class Reply>
  Task<Result<Reply>> decoded([[maybe_unused]] std::string_view name,
                              Task<Result<std::string>> exchanging) {
    const Result<std::string> bytes = co_await std::move(exchanging);
    if (!bytes) co_return failure(bytes.error());
    if constexpr (std::is_void_v<Reply>) {
      co_return Result<void>();
    } else {
      static_cast<void>(&Codec<Reply>::encode);  // reports a type without an encoding
      detail::DecodeBudget budget(limits(), bytes->size(), detail::Receiver::client);
      Result<Reply> reply = Codec<Reply>::decode(*bytes);
      if (!reply)
        co_return failure(
            count_error(name, budget.is_exceeded() ? Error::reply_too_long : Error::bad_reply));
      co_return std::move(reply);
    }
  }
  Task<Result<std::string>> exchange(std::string_view name, std::string body, Duration timeout,
                                     bool insists);
  Task<Result<std::string>> refuse(std::string_view name, std::string why);
  std::error_code count_error(std::string_view name, Error error);
  const Options& limits() const noexcept;

  std::shared_ptr<Impl> impl_;  // shared with its streams
  piccolo::detail::OwnedTasks tasks_;
};

}  // namespace piccolo::rpc
