#include "replica/replica.hpp"

#include <fmt/format.h>

#include <utility>

#include "links/link_security.hpp"
#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {
namespace {

// Tests run this code as an earlier release.
std::uint32_t data_version_of(ProtocolVersions versions) noexcept {
  if (versions.newest >= 8) return newest_data_version;
  if (versions.newest == 7) return 5;
  if (versions.newest == 6) return 4;
  if (versions.newest == 5) return 3;
  return versions.newest >= 3 ? 2 : first_data_version;
}

Sizes sizes_of(Env& env, const StoreConfig& store, ProtocolVersions versions) {
  Sizes sizes(env.probes, store);
  sizes.links.versions = versions;
  sizes.links.timing.reply_timeout = store.request_timeout;
  return sizes;
}

consensus::Settings settings_of(const NodeConfig& config, std::string client_address,
                                Hello::Announced announced, std::uint32_t version) {
  consensus::Settings settings;
  settings.self = HostPort(config.discovery.bind_host, config.discovery.bind_port);
  settings.hosts = config.discovery.hosts;
  settings.client_address = std::move(client_address);
  settings.announced = std::move(announced);
  settings.heartbeat = config.store.heartbeat;
  settings.leader_timeout = config.store.leader_timeout;
  settings.log_bytes = config.store.log_bytes;
  settings.quota_bytes = config.store.quota_bytes;
  settings.request_bytes = config.store.request_bytes;
  settings.version = version;
  settings.first_version_to_confirm_founding = 5;
  settings.digests_are_portable = true;
  return settings;
}

}  // namespace

Replica::Replica(Env& env, const NodeConfig& config, Tls& tls, std::string client_address,
                 Hello::Announced announced, StoreObserver* observer, ProtocolVersions versions)
    : env_(env),
      config_(config),
      tls_(tls),
      observer_(observer),
      known_version_(data_version_of(versions)),
      sizes_(sizes_of(env, config.store, versions)),
      data_{Keyspace(env.random.stream("store.keys").next(), sizes_.replies_bytes, sizes_.tables,
                     Keyspace::Upgrade::by_header)},
      driver_(env,
              settings_of(config, std::move(client_address), std::move(announced), known_version_),
              sizes_, *this, observer) {}

Task<Result<void>> Replica::open() {
  return driver_.open(link_security(config_.store.tls.members != TlsUse::off ? &tls_ : nullptr));
}

void Replica::opened() {
  const ReplicaParts parts{env_, config_, observer_, driver_, sizes_, data_};
  forwarded_.emplace(parts, env_.random.stream("store.origin", driver_.raft().self()).next());
  work_.emplace(parts);
  scripts_.emplace(parts, *work_);
  proposals_.emplace(parts, waiting_, *work_, *scripts_);
  contact_.emplace(parts);
}

void Replica::not_leading() {
  scripts_->cancel();
  waiting_.refuse_writes();
}

void Replica::step_ended(bool is_periodic) {
  if (is_periodic) driver_.steady_time().check_drift(data_.keyspace.next_expiry_ms().has_value());
  proposals_->plan_tick();
}

void Replica::loaded() {
  waiting_.skip(driver_.progress().applied);
  forwarded_->skip();
}

void Replica::change_members(std::string_view change, std::string_view address, Reply& replies) {
  using Change = consensus::Membership::Change;
  using Refusal = consensus::Membership::Refusal;
  consensus::Membership& membership = driver_.membership();
  const auto parsed = HostPort::parse(std::string(address));
  if (!parsed) return replies.error("ERR the address must be HOST:PORT");
  const bool adds = is_word(change, "add");
  const bool removes = is_word(change, "remove");
  if (driver_.is_leader() && !adds && !removes && !is_word(change, "lead"))
    return replies.error("ERR use MEMBER ADD, MEMBER REMOVE or MEMBER LEAD");
  const Change wanted = adds ? Change::add : removes ? Change::remove : Change::lead;
  const auto [refusal, reason] = membership.change(wanted, *parsed);
  switch (refusal) {
    case Refusal::none:
      return replies.ok();
    case Refusal::not_leader:
      return replies.error(fmt::format("NOTLEADER ask the leader, {}",
                                       membership.address_of(driver_.raft().leader())));
    case Refusal::is_member:
      return replies.error(fmt::format("ERR {} is a member already", address));
    case Refusal::not_a_member:
      return replies.error(fmt::format("ERR {} is not a member", address));
    case Refusal::last_member:
      return replies.error("ERR the last member cannot be removed");
    case Refusal::no_majority:
      return replies.error("NOMAJORITY too many of the other members are down");
    case Refusal::second_group:
      return replies.error("SECONDSTORE " + reason);
  }
}

}  // namespace piccolo::store
