#pragma once

// One member of a replicated service. Most programs let `run_main` create it.
//
//   replication::Member<Bank> member(env, {.address = {"n1", 7001}, .client_port = 7000,
//                                          .members = {{"n1", 7001}, {"n2", 7001}, {"n3", 7001}}});
//   const Result<void> ended = co_await member.run();

#include <chrono>
#include <cstddef>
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
#include "piccolo/core/metrics.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/replication/detail/machine_of.hpp"
#include "piccolo/replication/error.hpp"
#include "piccolo/replication/leader.hpp"
#include "piccolo/replication/status.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::store {
class StoreObserver;
}

namespace piccolo::replication {

// The addresses, certificates and timing of one member.
struct MemberOptions {
  // Where the other members reach this one. It also names the member in changes of the group.
  HostPort address = {};
  // Clients connect to this port of the same host.
  std::uint16_t client_port = 0;
  // The addresses of all members. A new group begins when all of them are running with empty
  // directories. After that, the group keeps its list of members in its log.
  std::vector<HostPort> members = {};
  // Where both ports listen, if that is not the host of `address`: "0.0.0.0".
  std::string listen_host = {};
  // Serves /metrics, /livez and /readyz over HTTP.
  std::optional<Endpoint> metrics = std::nullopt;
  // Turns on TLS for both ports. It is called at the start, and on a worker after each SIGHUP.
  // Members need a member's certificate, and clients any certificate of the same authority.
  std::function<tls::Identity()> read_identity = nullptr;
  // Without TLS, whoever can reach one of the ports can read and change everything. So a member
  // without `read_identity` refuses ports that other machines can reach, unless this is true.
  bool no_tls = false;

  Duration heartbeat = std::chrono::milliseconds(50);
  // If the leader is silent for this long, the others elect a new one.
  Duration leader_timeout = std::chrono::milliseconds(500);
  // When the log has grown by this much, plus an eighth of the size of the last snapshot, a new
  // snapshot replaces it. The log since the last snapshot is also kept in memory.
  std::uint64_t log_bytes = std::uint64_t{16} << 20U;
  // The largest encoded command or query, from 1 KiB to 16 MiB.
  std::size_t request_bytes_max = std::size_t{1} << 20U;
  // The group remembers the latest replies to each client for this long, so that a retry does not
  // execute a command again. Beyond `sessions_max` clients, it forgets the least recent one.
  Duration session_timeout = std::chrono::minutes(10);
  std::size_t sessions_max = 100'000;
  // The members compare their states this often while commands arrive. A large state is compared
  // less often, so that it takes at most a hundredth of the time.
  Duration compare_interval = std::chrono::seconds(1);
  // If the replies in all sessions exceed this, the group ends the sessions that hold the most.
  std::uint64_t session_bytes_max = std::uint64_t{64} << 20U;
  // The leader refuses the commands and queries of further clients, but still serves operators.
  // Each client has a connection to every member.
  std::size_t clients_max = 50'000;
  // The names in the client certificates that may change the members or the leader, or take a
  // backup. A member's certificate always may. Without TLS, every client may.
  std::vector<std::string> administrators = {};
  // Keeps an existing group at its present version and format, so that this member and the others
  // can still go back to their old program.
  bool hold_versions = false;
  // So many watches may wait at the leader, with 32 MiB of queries. Further ones try again.
  std::size_t watches_max = 50'000;
};

namespace detail {

// Throws std::invalid_argument for an option that cannot work.
void check_options(const MemberOptions& options);
// What to do after `Errc::tls_required`. The arguments name the two settings in the user's terms.
std::string tls_advice(std::string_view turn_on, std::string_view turn_off);

class UserCalls;

// `Member` without the type of its state machine.
class AnyMember {
 public:
  // `observer` is for the simulation test, and may be null.
  AnyMember(Env& env, MachineType type, MemberOptions options, store::StoreObserver* observer);
  ~AnyMember();
  AnyMember(const AnyMember&) = delete;
  AnyMember& operator=(const AnyMember&) = delete;

  Task<Result<void>> run();
  Status status() const;
  void write_metrics(MetricsWriter& metrics) const;
  const AnyMachine* machine() const noexcept;
  const UserCalls& user_calls() const noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
  piccolo::detail::OwnedTasks tasks_;
};

}  // namespace detail

// Keeps one durable copy of a state machine, agrees on its commands with the other members, and
// serves clients.
//
// It uses the whole directory of its `Env`. A command is acknowledged only when a majority has it
// on disk, so a crash or a power loss at any time loses none of those. Destroying the member acts
// like a crash, and `run` then fails with `operation_canceled`.
template <StateMachine M>
class Member {
 public:
  // Throws std::invalid_argument for an option that cannot work.
  Member(Env& env, MemberOptions options)
      : member_(env, detail::MachineOf<M>::type(), std::move(options), nullptr) {}
  Member(Env& env, MemberOptions options, LeaderTask<M> leader_task)
      : member_(env, detail::type_with<M>(std::move(leader_task)), std::move(options), nullptr) {}

  // Runs until it is canceled. A leader then first hands over to another member. If it fails, the
  // log says why and what to do:
  //
  // * `Errc::foreign_data`: the directory belongs to another application or group.
  // * `Errc::unknown_version`: this version of the state machine cannot read the files or an entry.
  // * `Errc::damaged_data`: only if `members` has no other member. Otherwise it moves its files
  //   aside, and gets the state from the others.
  // * `Error::machine_failed`: `apply` or another function has thrown an exception.
  // * `Errc::tls_required`: see `MemberOptions::no_tls`.
  // * `invalid_argument` for bad TLS files, and the errors of `Network::listen` and `Storage`.
  //
  // None of these changes what is stored, and `run` may be called again.
  Task<Result<void>> run() { return member_.run(); }

  Status status() const { return member_.status(); }
  // Adds the metrics that `MemberOptions::metrics` serves to a page of your own.
  void write_metrics(MetricsWriter& metrics) const { member_.write_metrics(metrics); }
  // This member's copy, which may lag behind the leader's. It is null while the member is loading
  // or not running, and is only valid until the next `co_await`.
  const M* state() const noexcept {
    const auto* const machine = static_cast<const detail::MachineOf<M>*>(member_.machine());
    return machine == nullptr ? nullptr : &machine->state();
  }

 private:
  detail::AnyMember member_;
};

}  // namespace piccolo::replication
