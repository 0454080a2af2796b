#include "replica/replica.hpp"

#include <utility>

#include "piccolo/core/error.hpp"
#include "replica/repair.hpp"

namespace piccolo::store {
namespace {

// Limited by what the other members may send without an answer (`raft::Limits`).
constexpr std::size_t events_max = std::size_t{1} << 20U;

// Tests run this code as an earlier release.
std::uint32_t data_version_of(ProtocolVersions versions) noexcept {
  if (versions.newest >= 8) return newest_data_version;
  if (versions.newest == 7) return 5;
  if (versions.newest == 6) return 4;
  if (versions.newest == 5) return 3;
  return versions.newest >= 3 ? 2 : first_data_version;
}

}  // namespace

Replica::Replica(Env& env, const NodeConfig& config, std::string client_address,
                 StoreObserver* observer, ProtocolVersions versions)
    : env_(env),
      config_(config),
      client_address_(std::move(client_address)),
      observer_(observer),
      versions_(versions),
      known_version_(data_version_of(versions)),
      sizes_(env.probes, config.store),
      files_(env, config.store.log_bytes),
      data_{Keyspace(env.random.stream("store.keys").next(), sizes_.replies_bytes, sizes_.tables,
                     Keyspace::Upgrade::by_header)},
      timers_(env.clock, config.store, env.random.stream("store.election"),
              [this](raft::Event event) { timer_expired(std::move(event)); }),
      events_(events_max) {}

Task<Result<void>> Replica::open(Tls* tls, const Hello::Announced& announced) {
  tls_ = tls;
  announced_ = announced;
  Result<raft::Stored> stored = co_await files_.open();
  if (!stored) {
    env_.log.error("{}", files_.problem());
    co_return failure(stored.error());
  }
  if (files_.data_version() > known_version_) {
    env_.log.error("The files have data version {}. Upgrade this member", files_.data_version());
    co_return failure(Errc::unknown_version);
  }
  raft_.emplace(files_.id(), std::move(*stored), sizes_.consensus);
  if (observer_ != nullptr) observer_->opened(*raft_, files_);
  const Result<void> understood = check_entries_after(raft_->commit_index());
  if (!understood) co_return understood;
  Hello hello;
  hello.cluster = files_.cluster();
  hello.server = raft_->self();
  hello.client_address = client_address_;
  hello.instance = env_.random.stream("store.instance").next() | 1U;
  hello.data_version = known_version_;
  hello.health.used_version = files_.data_version();
  hello.health.quota_bytes = config_.store.quota_bytes;
  hello.health.is_behind = true;
  hello.announced = announced_;
  hello.request_bytes = config_.store.request_bytes;
  LinkOptions options = sizes_.links;
  options.versions = versions_;
  options.tls = config_.store.tls.members != TlsUse::off ? tls : nullptr;
  options.progress_interval = config_.store.heartbeat;
  options.timing.reply_timeout = config_.store.request_timeout;
  links_ = std::make_unique<Links>(env_, static_cast<LinkHandler&>(*this), hello, options);
  const ReplicaParts parts{env_, config_, observer_, files_, *raft_, *links_, *this, sizes_, data_};
  membership_.emplace(parts, hello);
  transfer_.emplace(parts, *membership_);
  forwarded_.emplace(parts, env_.random.stream("store.origin", raft_->self()).next());
  abilities_.emplace(parts, known_version_);
  digests_.emplace(parts, *membership_);
  event_log_.emplace(env_, *raft_, *membership_);
  work_.emplace(parts);
  scripts_.emplace(parts, *work_);
  snapshots_.emplace(parts, *transfer_, *work_, *scripts_);
  health_.emplace(parts, hello.health, *membership_, *abilities_, *digests_, *snapshots_);
  proposals_.emplace(parts,
                     Proposals::Neighbours{waiting_, timers_, *work_, *scripts_, *abilities_,
                                           *snapshots_, *health_},
                     known_version_);
  contact_.emplace(parts);
  membership_->use_configuration();
  abilities_->review();
  co_return Result<void>();
}

Task<Result<void>> Replica::run(Listener members) {
  Scope tasks(env_.executor);
  tasks_ = &tasks;
  data_.is_loading = true;
  tasks.spawn(load_data());
  tasks.spawn(watch_log());
  tasks.spawn(files_.mark_log_end());
  if (files_.is_repairing())
    tasks.spawn(watch_repair(env_, &files_, &*raft_, config_.store.leader_timeout));
  tasks.spawn(step_forever());
  tasks.spawn(links_->run(std::move(members)));
  timers_.restart();
  membership_->explain_start();
  co_await tasks.join();
  tasks_ = nullptr;
  scripts_->cancel();
  co_return outcome_;
}

void Replica::check(const Result<void>& done) {
  if (done || !outcome_ || is_canceled(done.error())) return;
  outcome_ = done;
  if (tasks_ != nullptr) tasks_->cancel();
}

}  // namespace piccolo::store
