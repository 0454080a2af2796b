#pragma once

// The port for clients. It passes their requests to the replica, and decides who may send which.

#include <cstddef>
#include <functional>

#include "member/replica.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::replication::detail {

// How many connections beyond `clients_max` a member may have, for operators and for refusals.
std::size_t extra_connections(std::size_t clients_max) noexcept;

class ClientPort {
 public:
  // `options` and `replica` must outlive it.
  ClientPort(Env& env, const MemberOptions& options, rpc::Wrap wrap, Replica& replica,
             std::function<Status()> status);

  Task<void> run(Listener listener);
  std::size_t clients() const noexcept { return server_.connections(); }

 private:
  // These two return the answer for a client that must not go on.
  std::optional<Answer> refusal_for_crowd(const rpc::Caller& caller, const Sender& sender);
  std::optional<Answer> refusal_to_administer(const rpc::Caller& caller, const Sender& sender);

  Env& env_;
  const MemberOptions& options_;
  Replica& replica_;
  rpc::Server server_;
  RareLine crowded_{LogLevel::warn};
  RareLine forbidden_{LogLevel::warn};
};

}  // namespace piccolo::replication::detail
