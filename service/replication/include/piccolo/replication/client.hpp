#pragma once

// The client of a replicated service.
//
//   replication::Client<Bank> bank(env, {{"n1", 7000}, {"n2", 7000}, {"n3", 7000}});
//   scope.spawn(bank.run());
//   const Result<bool> paid = co_await bank.propose(transfer, 5s);

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/detail/owned_tasks.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/replication/detail/machine_of.hpp"
#include "piccolo/replication/detail/replies.hpp"
#include "piccolo/replication/error.hpp"
#include "piccolo/replication/status.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::replication {

// The certificate and the timing of a client.
struct ClientOptions {
  // Turns on TLS. The certificate must be from the members' authority.
  std::optional<tls::Identity> identity = std::nullopt;
  // If a member does not answer within this time, the client tries another one. The time doubles
  // with each such attempt of one request.
  Duration attempt_timeout = std::chrono::seconds(1);
};

namespace detail {
struct ProposalState;
std::shared_ptr<ProposalState> new_proposal(std::string name, std::uint32_t since,
                                            std::string body);
}  // namespace detail

// One command whose outcome can be found out later, with `Client::settle`.
//
//   const replication::Proposal payment(transfer);
//   Result<bool> paid = co_await bank.submit(payment, 5s);
//   if (!paid && may_have_been_executed(paid.error())) paid = co_await bank.settle(payment, 30s);
//
// It belongs to the first client that it is used with, and may outlive that client. Its copies
// stand for the same command. It is only in memory, so a program that restarts needs ids of its
// own.
template <class Command>
class Proposal {
 public:
  explicit Proposal(const Command& command)
      : state_(detail::new_proposal(std::string(Command::name), detail::since_of<Command>(),
                                    rpc::Codec<Command>::encode(command))) {}

 private:
  template <StateMachine M>
  friend class Client;
  template <StateMachine M>
  friend class BlockingClient;
  std::shared_ptr<detail::ProposalState> state_;
};

// Finds the leader of a group, retries requests, and administers the group.
// It is the part of `Client` that does not depend on the type of the state machine.
//
// Each request retries until its timeout, and fails with a `replication::Error`, or with
// `operation_canceled`. Destroying the client ends `run` at once, and cancels its requests.
class ClientBase {
 public:
  // `members` are the hosts with their client ports; one that runs is enough. Throws
  // std::invalid_argument if there is none, and std::runtime_error for a bad certificate.
  ClientBase(Env& env, std::string_view application, const std::vector<HostPort>& members,
             const ClientOptions& options = {});
  ~ClientBase();
  ClientBase(const ClientBase&) = delete;
  ClientBase& operator=(const ClientBase&) = delete;

  // Keeps the members connected until it is canceled. Requests only work while it runs. If the
  // group still keeps a large reply for this client, it then takes up to 200 ms to release that,
  // unless the node is stopping.
  Task<void> run();
  // Lets the group forget this client now, instead of after `session_timeout`. It does nothing
  // while a command is open, and a later command opens a new session.
  Task<Result<void>> close_session(SaturatedDuration timeout);

  // These three take a member's `MemberOptions::address`, and wait until the change is complete.
  // After `outcome_unknown`, as with a timeout, the leader may still carry it out.
  //
  // The new member must be running with an empty directory. It gets the state first, and then
  // votes. If some member's `MemberOptions::members` would become too short, the addition fails
  // with `second_group`, and the client's log names that member.
  Task<Result<void>> add_member(const HostPort& address,
                                SaturatedDuration timeout = std::chrono::minutes(1));
  Task<Result<void>> remove_member(const HostPort& address,
                                   SaturatedDuration timeout = std::chrono::minutes(1));
  Task<Result<void>> transfer_leadership(const HostPort& address,
                                         SaturatedDuration timeout = std::chrono::seconds(10));

  // Asks one member, by its host and client port. It fails like `rpc::Client::call`.
  Task<Result<Status>> status(HostPort member, SaturatedDuration timeout);
  // Finds the leader, and asks it.
  Task<Result<Status>> status_of_leader(SaturatedDuration timeout);

  // Passes a backup to `write`, part by part. It contains every command that was acknowledged
  // before this call. If the transfer breaks off, it fails like `rpc::ClientStream::receive`. After
  // an error, the parts so far are useless. If the members have diverged and it is unknown which
  // one is right, the log has a warning, and `*is_disputed` becomes true.
  Task<Result<void>> backup(std::function<void(std::string_view part)> write,
                            SaturatedDuration timeout, bool* is_disputed = nullptr);

  // The functions of `Client` for a request that is encoded already.
  Task<Result<std::string>> submit_encoded(std::shared_ptr<detail::ProposalState> proposal,
                                           Duration timeout);
  Task<Result<std::string>> settle_encoded(std::shared_ptr<detail::ProposalState> proposal,
                                           Duration timeout);
  Task<Result<std::string>> propose_encoded(std::string name, std::uint32_t since, std::string body,
                                            Duration timeout);
  Task<Result<std::string>> read_encoded(std::string name, std::uint32_t since, std::string body,
                                         Duration timeout);
  Task<Result<std::string>> watch_encoded(std::string name, std::uint32_t since, std::string body,
                                          Duration timeout);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
  piccolo::detail::OwnedTasks tasks_;
};

// Sends the commands and queries of a state machine to its group.
// Many tasks can share one client. Requests that overlap in time may take effect in any order.
template <StateMachine M>
class Client : public ClientBase {
 public:
  Client(Env& env, const std::vector<HostPort>& members, const ClientOptions& options = {})
      : ClientBase(env, M::name, members, options) {}

  // Executes the command at most once, even if the leader fails meanwhile, and returns its reply.
  // After an error, `may_have_been_executed` says whether it is safe to propose it again.
  template <class Command>
  [[nodiscard]] Task<Result<typename Command::Reply>> propose(const Command& command,
                                                              SaturatedDuration timeout) {
    static_assert(detail::is_listed<Command, typename M::Commands>,
                  "`propose` takes one of the state machine's `Commands`; use `read` for a query");
    return detail::decoded<typename Command::Reply>(
        propose_encoded(std::string(Command::name), detail::since_of<Command>(),
                        rpc::Codec<Command>::encode(command), timeout));
  }

  // Like `propose`, for a command that may have to be settled. If it is submitted again after an
  // error, it is still executed at most once. Only one task at a time may submit it.
  template <class Command>
  [[nodiscard]] Task<Result<typename Command::Reply>> submit(const Proposal<Command>& proposal,
                                                             SaturatedDuration timeout) {
    static_assert(detail::is_listed<Command, typename M::Commands>,
                  "a `Proposal` takes one of the state machine's `Commands`");
    return detail::decoded<typename Command::Reply>(submit_encoded(proposal.state_, timeout));
  }

  // Returns the reply of a command whose `submit` has failed or was canceled. If it fails with
  // `not_executed`, the command never will be executed. With any other error it cannot tell, and
  // may be called again. Until the group uses format 2, it executes a command that is still
  // missing.
  template <class Command>
  [[nodiscard]] Task<Result<typename Command::Reply>> settle(const Proposal<Command>& proposal,
                                                             SaturatedDuration timeout) {
    return detail::decoded<typename Command::Reply>(settle_encoded(proposal.state_, timeout));
  }

  // The reply is linearizable: it reflects every command that was acknowledged before this call.
  // A command with an unknown outcome can still be executed later, so a query cannot settle one.
  //
  // A `Watch` waits until the state can answer it, even if the leader changes meanwhile. It fails
  // with `no_change` at its timeout, and with `other_group` if the group has been restored.
  template <class Query>
  [[nodiscard]] Task<Result<typename Query::Reply>> read(const Query& query,
                                                         SaturatedDuration timeout) {
    static_assert(detail::is_listed<Query, typename M::Queries>,
                  "`read` takes one of the state machine's `Queries`; use `propose` for a command");
    const auto send =
        detail::IsWatch<Query> ? &ClientBase::watch_encoded : &ClientBase::read_encoded;
    return detail::decoded<typename Query::Reply>(
        (this->*send)(std::string(Query::name), detail::since_of<Query>(),
                      rpc::Codec<Query>::encode(query), timeout));
  }
};

}  // namespace piccolo::replication
