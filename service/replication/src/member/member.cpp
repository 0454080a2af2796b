// Puts a member together: its two ports, TLS, the replica, and the metrics.

#include "piccolo/replication/member.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "lent.hpp"
#include "member/client_port.hpp"
#include "member/replica.hpp"
#include "piccolo/core/offload.hpp"
#include "piccolo/core/readiness.hpp"
#include "piccolo/core/reload_signal.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/tls/error.hpp"

namespace piccolo::replication::detail {
namespace {

void require(bool holds, std::string_view problem) {
  if (!holds) throw std::invalid_argument(std::string(problem));
}

}  // namespace

void check_options(const MemberOptions& options) {
  const Result<Address> numeric = Address::parse(options.address.host);
  require(!options.address.host.empty() && options.address.port != 0,
          "`address` needs the host and the port at which the other members reach this one");
  require(!numeric || !numeric->is_unspecified(),
          "the other members cannot connect to this `address`; give the machine's own address, and "
          "use `listen_host` to listen on all addresses");
  require(options.client_port != 0 && options.client_port != options.address.port,
          "`client_port` needs a port of its own, apart from that of `address`");
  require(!options.members.empty(),
          "`members` needs the addresses of all members, even of a single one");
  for (const HostPort& member : options.members) {
    require(std::ranges::count(options.members, member) == 1,
            fmt::format("`members` lists {} twice", member));
    require(member != HostPort(options.address.host, options.client_port),
            fmt::format(
                "`members` lists {}, which is the client port; list the `address` of each member",
                member));
  }
  require(options.heartbeat > Duration(0) && options.leader_timeout >= 2 * options.heartbeat &&
              options.leader_timeout <= std::chrono::hours(1),
          "`leader_timeout` must be at least twice the heartbeat, which must be positive, and at "
          "most an hour");
  require(options.log_bytes >= 256 && options.log_bytes <= std::uint64_t{1} << 32U,
          "`log_bytes` must be from 256 bytes to 4 GiB");
  require(options.request_bytes_max >= 1024 && options.request_bytes_max <= std::size_t{16} << 20U,
          "`request_bytes_max` must be from 1 KiB to 16 MiB");
  require(options.session_timeout > Duration(0) && options.sessions_max > 0 &&
              options.compare_interval > Duration(0),
          "`session_timeout`, `sessions_max` and `compare_interval` must be positive");
  require(options.clients_max >= 1 && options.clients_max <= 10'000'000,
          "`clients_max` must be from 1 to 10 million");
  require(options.watches_max <= 1'000'000, "`watches_max` must be at most a million");
  require(options.administrators.empty() || options.read_identity != nullptr,
          "`administrators` names certificates, so it needs TLS");
  require(!options.no_tls || options.read_identity == nullptr,
          "this member has both a certificate and `no_tls`; remove one of them");
}

std::string tls_advice(std::string_view turn_on, std::string_view turn_off) {
  return fmt::format(
      "To use TLS, create certificates with `piccolo certs`, and {}. To run without TLS, as you "
      "must while you upgrade a group that has none, {}. A later move to TLS needs a full stop of "
      "all members",
      turn_on, turn_off);
}

class AnyMember::Impl {
 public:
  Impl(Env& env, MachineType type, MemberOptions options, store::StoreObserver* observer)
      : env_(env),
        type_(std::make_shared<const MachineType>(std::move(type))),
        options_(std::move(options)),
        observer_(observer),
        calls_(env, options_.leader_timeout) {
    check_options(options_);
  }

  Task<Result<void>> run();
  Status status() const;
  void write_metrics(MetricsWriter& metrics) const;
  const AnyMachine* machine() const noexcept {
    return replica_ == nullptr ? nullptr : replica_->machine();
  }
  const UserCalls& user_calls() const noexcept { return calls_; }

 private:
  Result<void> load_identity();
  consensus::LinkSecurity link_security();
  Task<void> reload_identity(ReloadSignal reloads);
  void write_group_metrics(MetricsWriter& metrics, const Status& now) const;
  Task<Result<void>> run_with_files();

  Env& env_;
  const std::shared_ptr<const MachineType> type_;
  const MemberOptions options_;
  store::StoreObserver* const observer_;
  std::optional<tls::Tls> members_tls_;
  std::optional<tls::Tls> clients_tls_;
  UserCalls calls_;
  Replica* replica_ = nullptr;  // while its files are open
  ClientPort* port_ = nullptr;
};

Task<Result<void>> AnyMember::Impl::run() {
  const Result<void> secured = load_identity();
  if (!secured) co_return secured;
  Scope helpers(env_.executor);
  if (options_.read_identity) helpers.spawn(reload_identity(ReloadSignal(env_)));
  if (options_.metrics) {
    helpers.spawn(serve_metrics(
        env_, *options_.metrics, [this](MetricsWriter& metrics) { write_metrics(metrics); },
        [this] { return status().is_ready(); }));
  }
  const bool can_repair = options_.members.size() > 1;
  Task<Result<void>> running = consensus::run_with_repairs(
      env_, can_repair, options_.leader_timeout, [this] { return run_with_files(); });
  Result<void> outcome = co_await std::move(running);
  helpers.cancel();
  co_await helpers.join();
  if (!outcome && outcome.error() == Errc::damaged_data)
    env_.log.error(
        "The files are damaged, and `members` lists no other member that has the state. Restore a "
        "backup into a new directory, or restore from this directory, up to the damage");
  if (!outcome && outcome.error() == Errc::tls_required)
    env_.log.error("{}", tls_advice("set `MemberOptions::read_identity`", "set `no_tls = true`"));
  if (!outcome && is_canceled(outcome.error())) outcome = {};
  co_return outcome;
}

Result<void> AnyMember::Impl::load_identity() {
  if (!options_.read_identity) return {};
  try {
    const tls::Identity identity = options_.read_identity();
    members_tls_.emplace(env_, identity, tls::Clients::members);
    clients_tls_.emplace(env_, identity, tls::Clients::certified);
  } catch (const std::runtime_error& error) {
    env_.log.error("{}", error.what());
    return failure(std::errc::invalid_argument);
  }
  return {};
}

consensus::LinkSecurity AnyMember::Impl::link_security() {
  consensus::LinkSecurity security;
  if (!members_tls_) return security;
  security.connect = members_tls_->peer_connector();
  security.accept = members_tls_->acceptor();
  security.is_tls_error = &tls::is_tls_error;
  return security;
}

// The port for members has the stricter checks. So if it refuses the files, both keep the old ones.
Task<void> AnyMember::Impl::reload_identity(ReloadSignal reloads) {
  for (;;) {
    const Result<void> signaled = co_await reloads.wait();
    if (!signaled) co_return;
    std::expected<void, std::string> replaced;
    try {
      const Result<tls::Identity> identity = co_await offload(env_, options_.read_identity);
      if (!identity) co_return;
      replaced = members_tls_->replace(*identity);
      if (replaced) replaced = clients_tls_->replace(*identity);
    } catch (const std::runtime_error& error) {
      replaced = std::unexpected(error.what());
    }
    if (replaced) {
      env_.log.info("Reloaded the certificates");
    } else {
      env_.log.error("Keeping the old certificates: {}", replaced.error());
    }
  }
}

Task<Result<void>> AnyMember::Impl::run_with_files() {
  const std::string& host =
      options_.listen_host.empty() ? options_.address.host : options_.listen_host;
  const consensus::Reach reach =
      members_tls_ || options_.no_tls ? consensus::Reach::anyone : consensus::Reach::this_machine;
  const HostPort for_members(host, options_.address.port);
  Result<Listener> members = co_await consensus::listen_at(env_, for_members, "members", reach);
  if (!members) co_return failure(members.error());
  const HostPort for_clients(host, options_.client_port);
  Result<Listener> clients = co_await consensus::listen_at(env_, for_clients, "clients", reach);
  if (!clients) co_return failure(clients.error());

  Replica replica(env_, type_, options_, calls_, observer_);
  const Result<void> opened = co_await replica.driver().open(link_security());
  if (!opened) co_return opened;
  const Lent<Replica> lent(replica_, replica);
  ClientPort port(env_, options_, clients_tls_ ? clients_tls_->acceptor() : nullptr, replica,
                  [this] { return status(); });
  const Lent<ClientPort> lent_port(port_, port);
  Scope tasks(env_.executor);
  tasks.spawn(replica.driver().run(*std::move(members)));
  tasks.spawn(port.run(*std::move(clients)));
  const Result<void> outcome = co_await replica.driver().wait_for_end(&tasks);
  tasks.cancel();
  co_await tasks.join();
  co_return outcome;
}

Status AnyMember::Impl::status() const {
  Status status = replica_ == nullptr ? Status() : replica_->status();
  status.application = type_->name;
  status.address = options_.address.to_string();
  status.newest_version = type_->version;
  status.protocol = client_protocol;
  status.newest_format = type_->format;
  status.clients = port_ == nullptr ? 0 : port_->clients();
  return status;
}

void AnyMember::Impl::write_metrics(MetricsWriter& metrics) const {
  const Status now = status();
  metrics.flag("replication_ready", "Whether this member is ready.", now.is_ready());
  metrics.flag("replication_leader", "Whether this member is the leader.", now.role == "leader");
  metrics.flag("replication_has_leader", "Whether this member knows a leader.",
               !now.leader.empty());
  metrics.flag("replication_diverged", "Whether this member's state differs from another's.",
               now.has_diverged);
  metrics.number("replication_leader_changes_total", "Leaders that this member has seen.",
                 now.leader_changes);
  metrics.number("replication_commands_total", "Commands that this member's state contains.",
                 now.commands);
  metrics.number("replication_term", "The term of the Raft protocol.", now.term);
  metrics.number("replication_commit_index", "The last committed entry of the log.",
                 now.commit_index);
  metrics.number("replication_applied_index", "The last applied entry of the log.",
                 now.applied_index);
  metrics.number("replication_sessions", "Client sessions that have not expired.", now.sessions);
  metrics.number("replication_snapshot_bytes", "The size of the last snapshot.",
                 now.snapshot_bytes);
  metrics.number("replication_clients", "Clients that are connected.", now.clients);
  metrics.number("replication_clients_max", "The limit on clients.", options_.clients_max);
  metrics.number("replication_watches", "Watches that are waiting.", now.watches);
  write_group_metrics(metrics, now);
  if (replica_ == nullptr) return;
  metrics.histogram("replication_sync_seconds", "The time to sync the log.",
                    replica_->driver().sync_times());
  metrics.number("replication_time_standstill_seconds",
                 "On the leader, how long the time of commands will stand still.",
                 replica_->standstill() / std::chrono::seconds(1));
}

void AnyMember::Impl::write_group_metrics(MetricsWriter& metrics, const Status& now) const {
  const auto is_connected = [](const Status::Peer& peer) { return peer.state == "connected"; };
  metrics.number("replication_format", "The format that the group uses.",
                 std::uint64_t{now.format});
  metrics.number("replication_newest_format", "The newest format that this member knows.",
                 std::uint64_t{type_->format});
  metrics.number("replication_version", "The version that the group uses.",
                 std::uint64_t{now.version});
  metrics.number("replication_newest_version", "The version of this member's state machine.",
                 std::uint64_t{now.newest_version});
  metrics.number("replication_members", "The members of the group.", now.members.size());
  metrics.number("replication_connected_members", "The other members that are connected.",
                 static_cast<std::uint64_t>(std::ranges::count_if(now.members, is_connected)));
}

AnyMember::AnyMember(Env& env, MachineType type, MemberOptions options,
                     store::StoreObserver* observer)
    : impl_(std::make_unique<Impl>(env, std::move(type), std::move(options), observer)),
      tasks_(env.log, "replication::Member") {}
AnyMember::~AnyMember() = default;

Task<Result<void>> AnyMember::run() { return tasks_.own(impl_->run()); }
Status AnyMember::status() const { return impl_->status(); }
void AnyMember::write_metrics(MetricsWriter& metrics) const { impl_->write_metrics(metrics); }
const AnyMachine* AnyMember::machine() const noexcept { return impl_->machine(); }
const UserCalls& AnyMember::user_calls() const noexcept { return impl_->user_calls(); }

}  // namespace piccolo::replication::detail
