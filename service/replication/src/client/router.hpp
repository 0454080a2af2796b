#pragma once

// Keeps a connection to each member that a client knows, and sends requests to the one that it
// takes for the leader. It also notices when the members belong to another group than before.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/replication/client.hpp"
#include "piccolo/rpc/peer.hpp"
#include "protocol.hpp"

namespace piccolo::replication::detail {

inline std::unexpected<std::error_code> fail(Error error) {
  return failure(make_error_code(error));
}

// What the attempts of one request have shown.
struct Attempts {
  bool is_unsure = false;     // one of them may have been executed without an answer
  bool is_under_way = false;  // the leader has accepted a change
  // If this is set, the request fails with `other_group` as soon as `Router::era` is another one.
  std::optional<std::uint64_t> era = std::nullopt;
};

class Router {
 public:
  Router(Env& env, const std::vector<HostPort>& members, const ClientOptions& options);

  // Connects the members in tasks of this scope, until `stop`.
  void start(Scope& tasks);
  void stop() noexcept { tasks_ = nullptr; }

  // Retries until the leader has executed or refused the request. It sets the request's `sender`.
  template <class Request>
  Task<Result<std::string>> ask_leader(Request& request, TimePoint end, Attempts& attempts);
  Task<Result<Status>> status(HostPort member, Duration timeout);
  // The member that has last answered as the leader.
  const HostPort& leader() const noexcept { return members_[leader_].address; }
  // Asks that member. Returns false if it has sent nothing, and another attempt may succeed.
  Task<Result<bool>> try_backup(Backup* request, const std::function<void(std::string_view)>& write,
                                TimePoint end, bool* is_disputed);

  // Rises when the client moves on to another group.
  std::uint64_t era() const noexcept { return era_; }

 private:
  struct Known {
    Known(Env& env, const HostPort& at, rpc::Wrap wrap, const rpc::Options& options)
        : address(at), peer(env, at, std::move(wrap), options) {}
    HostPort address;
    rpc::Peer peer;
    std::size_t calls = 0;
    std::size_t backups = 0;
    std::optional<TimePoint> useless_since;  // while it leads to no leader
    Changes reconnect;
  };

  // How the attempts of one request are paced.
  struct Pace {
    std::uint64_t number = 0;
    Duration attempt{};
    Error reason = Error::no_leader;  // for a timeout
    bool was_redirected = false;
    std::optional<piccolo::detail::RetryDelays> pauses = std::nullopt;
  };

  Duration wait_of_poll(const Pace& pace, Duration left) const noexcept;
  Task<void> keep_connected(Known& member);
  std::size_t find_or_add(const HostPort& address);
  std::optional<std::size_t> choose();
  bool follow(const Answer& answer, std::size_t asked);
  void reconnect_if_useless(Known& member, const Answer& answer, bool is_redirected);
  bool learn(const Answer& answer, std::size_t asked);
  Task<void> review_group(std::uint64_t other);
  Task<void> look_for_group(Known& member, bool& is_found);

  Env& env_;
  const Duration attempt_timeout_;
  std::optional<tls::Tls> tls_;
  std::deque<Known> members_;
  std::size_t leader_ = 0;   // the best guess
  Scope* tasks_ = nullptr;   // while it runs
  std::uint64_t asked_ = 0;  // requests so far
  std::uint64_t group_ = 0;  // its id, or 0 while that is unknown
  std::uint64_t era_ = 0;
  TimePoint next_review_ = TimePoint::min();
  std::uint64_t reported_group_ = 0;  // the other group that the log has named last
};

}  // namespace piccolo::replication::detail
