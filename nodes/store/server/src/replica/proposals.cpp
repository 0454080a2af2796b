#include "replica/proposals.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "keyspace/executor.hpp"

namespace piccolo::store {
namespace {

std::int64_t wall_ms_of(const Clock& clock) {
  return clock.wall_now().time_since_epoch() / std::chrono::milliseconds(1);
}

}  // namespace

Proposals::Proposals(const ReplicaParts& parts, WaitingCommands& waiting, SlicedWork& work,
                     ScriptRunner& scripts)
    : env_(parts.env),
      config_(parts.config.store),
      sizes_(parts.sizes),
      observer_(parts.observer),
      driver_(parts.driver),
      progress_(parts.driver.progress()),
      raft_(parts.driver.raft()),
      clock_(parts.driver.steady_time()),
      steps_(parts.driver),
      data_(parts.data),
      waiting_(waiting),
      timers_(parts.driver.timers()),
      work_(work),
      scripts_(scripts),
      abilities_(parts.driver.abilities()),
      snapshots_(parts.driver.snapshots()),
      health_(parts.driver.health()),
      known_version_(parts.driver.settings().version) {}

void Proposals::elected() {
  elected_at_ = env_.clock.now();
  own_first_ = raft_.log().last_index();
  last_header_ = {0, elected_at_};
}

void Proposals::applied(raft::Index index) noexcept {
  if (index == own_first_) inherited_ms_ = data_.keyspace.time_ms();
}

// The fraction of a millisecond counts for the next header.
std::int64_t Proposals::uncounted_ms(TimePoint now) const noexcept {
  return clock_.uncounted(now) / std::chrono::milliseconds(1);
}

// From when on a header has this store time. `TimePoint::max()` if that is years from now.
TimePoint Proposals::moment_of(std::int64_t time_ms) const noexcept {
  constexpr std::int64_t far_ms = std::int64_t{1} << 40U;
  const std::int64_t sum = time_ms - inherited_ms_;
  if (sum > far_ms) return TimePoint::max();
  return clock_.moment_of(std::chrono::milliseconds(std::max(sum, -far_ms)));
}

// ---- entries ----

std::shared_ptr<const std::string> Proposals::next_entry() {
  if (scripts_.is_paused()) return entry_of_scripts(scripts_.resume());
  const bool is_leader = raft_.role() == raft::Role::leader;
  const std::uint32_t version = driver_.version_to_write();
  // Until its snapshot is loaded, a restored store does not know its version.
  const bool is_unsure = progress_.is_loading && version < known_version_;
  if (is_leader && (is_unsure || snapshots_.is_log_too_long())) {
    waiting_.postpone_writes();
    return nullptr;
  }
  const TimePoint now = env_.clock.now();
  if (version >= 3 && waiting_.find_scripts() >= sizes_.long_request_bytes) {
    waiting_.postpone_writes();
    timers_.propose_at(now);
    return nullptr;
  }
  std::string header;
  proposing_ = {};
  if (version > first_data_version) {
    proposing_.header = {
        version,
        uncounted_ms(now),
        wall_ms_of(env_.clock),
        abilities_.quota_bytes(),
        abilities_.request_bytes(),
        sizes_.entry_work,
        std::max(sizes_.transaction_work, version >= 5 ? sliced_transaction_work : 0)};
    append_entry_header(header, *proposing_.header);
  }
  if (const WriteBatch* const batch = version >= 3 ? waiting_.next_with_scripts() : nullptr) {
    // Scripts must see all earlier entries. If the version has just risen, a tick goes first.
    const bool has_applied_all =
        !progress_.is_loading && work_.is_free() && progress_.applied == raft_.log().last_index();
    if (has_applied_all && data_.keyspace.data_version() == version) {
      has_read_paused_ = false;
      return entry_of_scripts(scripts_.start(*batch, *proposing_.header, next_tick() <= now));
    }
    waiting_.postpone_writes();
    if (!has_applied_all) return nullptr;
  } else if (auto writes = waiting_.take_writes(header)) {
    return writes;
  }
  if (!is_leader || header.empty() || next_tick() > now) return nullptr;
  proposing_.is_tick = true;
  if (next_expiry() <= now) env_.probes.reached("tick at a deadline");
  return std::make_shared<const std::string>(std::move(header));
}

// `drafted`: empty if the scripts have paused.
std::shared_ptr<const std::string> Proposals::entry_of_scripts(
    std::optional<DraftedBatch> drafted) {
  if (!drafted) {
    env_.probes.reached("script paused");
    timers_.propose_at(saturating_add(env_.clock.now(), sizes_.script_pause));
    return nullptr;
  }
  if (observer_ != nullptr) {
    const WriteBatch& batch = *waiting_.next_with_scripts();
    append_entry_header(proposing_.scripts, proposing_.header.value());
    std::size_t at = 0;
    for (std::size_t part = 0; part < drafted->parts.size(); at += batch.parts[part++].bytes) {
      proposing_.scripts.append(*batch.requests, at,
                                batch.parts[part].bytes - drafted->parts[part].put_off_bytes);
    }
    if (drafted->entry.empty())
      observer_->ran_scripts(proposing_.scripts, raft_.log().at(progress_.applied), false);
  }
  std::shared_ptr<const std::string> entry = waiting_.take_drafted(*std::move(drafted));
  if (entry == nullptr) {  // no step follows
    execute_reads();
    plan_tick();
  }
  return entry;
}

void Proposals::proposed(raft::Index index) {
  if (!proposing_.is_tick) waiting_.proposed({index, raft_.term()});
  if (index == 0) {
    no_tick_before_ = saturating_add(env_.clock.now(), config_.heartbeat);
  } else if (proposing_.header) {
    clock_.count(std::chrono::milliseconds(proposing_.header->elapsed_ms));
    last_header_ = {index, env_.clock.now()};
    if (!proposing_.scripts.empty())
      observer_->ran_scripts(proposing_.scripts, {index, raft_.term()}, true);
  }
}

// ---- ticks ----

// When the next key is due; never, unless this member is the leader and knows the store time.
TimePoint Proposals::next_expiry() const {
  if (raft_.role() != raft::Role::leader || progress_.applied < own_first_) return TimePoint::max();
  const std::optional<std::int64_t> expiry = data_.keyspace.next_expiry_ms();
  return expiry ? moment_of(*expiry) : TimePoint::max();
}

// Only one header is on its way, so ticks cannot pile up while nothing is committed.
TimePoint Proposals::next_tick() const {
  if (progress_.is_loading || last_header_.index > progress_.applied || !health_.store_can_write())
    return TimePoint::max();
  if (data_.keyspace.data_version() < driver_.version_to_write()) return no_tick_before_;
  if (progress_.applied < own_first_) return TimePoint::max();
  if (data_.keyspace.has_expired_keys()) return no_tick_before_;
  if (!data_.keyspace.next_expiry_ms()) return TimePoint::max();
  // Unless somebody waits, keys that are due within a short time share a tick.
  const Duration gap =
      waiting_.has_reads_up_to(progress_.applied) ? Duration(0) : config_.heartbeat / 5;
  const TimePoint due = std::max(next_expiry(), saturating_add(last_header_.at, gap));
  // A failover loses the time since the last header.
  const TimePoint periodic = saturating_add(last_header_.at, config_.leader_timeout);
  return std::max(std::min(due, periodic), no_tick_before_);
}

void Proposals::plan_tick() {
  if (raft_.role() != raft::Role::leader || scripts_.is_paused()) return;
  const TimePoint at = next_tick();
  if (at == TimePoint::max()) return;
  if (at <= env_.clock.now()) {
    steps_.post(raft::Propose());
  } else {
    timers_.propose_at(at);
  }
}

// Scripts and long reads both need the keyspace for themselves, so they take turns.
bool Proposals::is_turn_of_scripts() const {
  return has_read_paused_ && waiting_.next_with_scripts() != nullptr &&
         progress_.applied == raft_.log().last_index() && !snapshots_.is_log_too_long();
}

// A read that has arrived after a deadline waits for the tick. But late is not wrong, and reads
// must work when nothing can be written. So it does not wait for long.
void Proposals::execute_reads() {
  if (!waiting_.has_reads_up_to(progress_.applied) || !work_.is_free()) return;
  TimePoint arrived_before = TimePoint::max();
  if (raft_.role() == raft::Role::leader && progress_.applied >= own_first_) {
    const TimePoint now = env_.clock.now();
    const std::int64_t present_ms =
        inherited_ms_ + clock_.counted() / std::chrono::milliseconds(1) + uncounted_ms(now);
    data_.keyspace.set_present(present_ms - data_.keyspace.time_ms(), wall_ms_of(env_.clock));
    if (health_.store_can_write())
      arrived_before = std::max(next_expiry(), now - config_.leader_timeout);
  }
  data_.keyspace.set_position(progress_.applied);
  while (!waiting_.execute_short_reads(progress_.applied, data_.keyspace, arrived_before)) {
    if (is_turn_of_scripts()) return;
    work_.run([this] { waiting_.execute_long_read(data_.keyspace); }, [] {});
    has_read_paused_ = work_.is_paused();
    if (has_read_paused_) return;
  }
  if (waiting_.has_reads_up_to(progress_.applied)) env_.probes.reached("read waits for a tick");
}

}  // namespace piccolo::store
