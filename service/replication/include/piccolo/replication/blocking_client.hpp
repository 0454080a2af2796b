#pragma once

// A client for an ordinary program, which has threads and no event loop.
//
//   replication::BlockingClient<Bank> bank({{"n1", 7000}, {"n2", 7000}, {"n3", 7000}});
//   const Result<bool> paid = bank.propose(transfer, 5s);

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/replication/client.hpp"

namespace piccolo::replication {

namespace detail {

// Runs a `ClientBase` on a thread of its own.
class ClientThread {
 public:
  using Request = std::function<Task<Result<std::string>>(ClientBase&)>;

  ClientThread(std::string_view application, const std::vector<HostPort>& members,
               const ClientOptions& options);
  ~ClientThread();
  ClientThread(const ClientThread&) = delete;
  ClientThread& operator=(const ClientThread&) = delete;

  // Blocks until the request has ended. `proposal` is the one that it uses, or null.
  Result<std::string> call(Request request, std::shared_ptr<ProposalState> proposal = nullptr);
  void close() noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace detail

// Sends commands and queries like `Client`, but blocks the calling thread until it has the result.
//
// Any number of threads can call it at the same time, and it must outlive their calls. It owns one
// thread, which handles no signals, and does not survive a `fork`. Its warnings go to the standard
// error. Do not use it in a task: it would block the event loop, and a simulated node has no real
// threads. A function node does have them.
template <StateMachine M>
class BlockingClient {
 public:
  // Throws like `Client`, and std::system_error if the thread cannot be started.
  explicit BlockingClient(const std::vector<HostPort>& members, const ClientOptions& options = {})
      : thread_(M::name, members, options) {}

  template <class Command>
  [[nodiscard]] Result<typename Command::Reply> propose(const Command& command,
                                                        SaturatedDuration timeout) {
    static_assert(detail::is_listed<Command, typename M::Commands>,
                  "`propose` takes one of the state machine's `Commands`; use `read` for a query");
    return send(&ClientBase::propose_encoded, command, timeout);
  }

  template <class Query>
  [[nodiscard]] Result<typename Query::Reply> read(const Query& query, SaturatedDuration timeout) {
    static_assert(detail::is_listed<Query, typename M::Queries>,
                  "`read` takes one of the state machine's `Queries`; use `propose` for a command");
    return send(detail::IsWatch<Query> ? &ClientBase::watch_encoded : &ClientBase::read_encoded,
                query, timeout);
  }

  template <class Command>
  [[nodiscard]] Result<typename Command::Reply> submit(const Proposal<Command>& proposal,
                                                       SaturatedDuration timeout) {
    static_assert(detail::is_listed<Command, typename M::Commands>,
                  "a `Proposal` takes one of the state machine's `Commands`");
    return send(&ClientBase::submit_encoded, proposal, timeout);
  }

  template <class Command>
  [[nodiscard]] Result<typename Command::Reply> settle(const Proposal<Command>& proposal,
                                                       SaturatedDuration timeout) {
    return send(&ClientBase::settle_encoded, proposal, timeout);
  }

  // All calls, present and future, fail with `operation_canceled`. Use it to end a thread that
  // waits in a watch.
  void close() noexcept { thread_.close(); }

 private:
  template <class Function, class R>
  Result<typename R::Reply> send(Function function, const R& request, Duration timeout) {
    std::string body = rpc::Codec<R>::encode(request);
    return detail::reply_from<typename R::Reply>(thread_.call([&](ClientBase& client) {
      return (client.*function)(std::string(R::name), detail::since_of<R>(), std::move(body),
                                timeout);
    }));
  }
  template <class Function, class Command>
  Result<typename Command::Reply> send(Function function, const Proposal<Command>& proposal,
                                       Duration timeout) {
    const auto& state = proposal.state_;
    return detail::reply_from<typename Command::Reply>(thread_.call(
        [&](ClientBase& client) { return (client.*function)(state, timeout); }, state));
  }

  detail::ClientThread thread_;
};

}  // namespace piccolo::replication
