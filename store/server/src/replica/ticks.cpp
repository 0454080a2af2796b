// The headers that a leader writes: they raise the data version and move the store time.

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "piccolo/node/store/entry_header.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

// Asks a member for its monotonic clock, in nanoseconds.
constexpr std::string_view clock_request = "*1\r\n$6\r\n_CLOCK\r\n";

std::int64_t wall_ms_of(const Clock& clock) {
  return clock.wall_now().time_since_epoch() / std::chrono::milliseconds(1);
}

}  // namespace

// ---- the data version ----

// As soon as an entry of a version is in the log, it may get committed.
std::uint32_t Replica::version_to_write() const {
  return std::max({files_.data_version(), keyspace_.data_version(), abilities_->common_version()});
}

// Of the data, and of the entries after this one.
std::uint32_t Replica::version_after(raft::Index index) const {
  if (files_.data_version() == known_version_) return known_version_;
  std::uint32_t version = keyspace_.data_version();
  while (index < raft_->log().last_index()) {
    const raft::Entry& entry = raft_->log()[++index];
    EntryHeader header;
    if (entry.kind == raft::Entry::Kind::command &&
        parse_entry_header(*entry.data, header).value_or(0) > 0) {
      version = std::max(version, header.version);
    }
  }
  return std::min(version, known_version_);
}

// Before an entry of this version is stored or sent.
Task<Result<void>> Replica::use_data_version(std::uint32_t version) {
  const Result<void> done = co_await files_.raise_data_version(version, raft_->vote());
  if (!done) co_return done;
  env_.probes.reached("data version raised");
  env_.log.info("This member uses data version {} from now on, and refuses older members", version);
  review_health();
  co_return done;
}

// ---- entries ----

// The waiting writes, or a tick; null if there is nothing to propose, or not yet.
std::shared_ptr<const std::string> Replica::next_entry() {
  const bool is_leader = raft_->role() == raft::Role::leader;
  // Until its snapshot is loaded, a restored store does not know its version.
  const bool is_unsure = is_loading_ && version_to_write() < known_version_;
  if (is_leader && (is_unsure || is_log_too_long())) {
    waiting_.postpone_writes();
    return nullptr;
  }
  const TimePoint now = env_.clock.now();
  std::string header;
  proposing_ = {};
  if (version_to_write() > first_data_version) {
    proposing_.has_header = true;
    proposing_.elapsed_ms = clock_.elapsed_ms(now);
    append_entry_header(header, {version_to_write(), proposing_.elapsed_ms, wall_ms_of(env_.clock),
                                 abilities_->quota_bytes()});
  }
  if (auto writes = waiting_.take_writes(header)) return writes;
  if (!is_leader || header.empty() || next_tick() > now) return nullptr;
  proposing_.is_tick = true;
  if (next_expiry() <= now) env_.probes.reached("tick at a deadline");
  return std::make_shared<const std::string>(std::move(header));
}

// `index`: of the entry from `next_entry`. 0: it was refused.
void Replica::proposed(raft::Index index) {
  if (!proposing_.is_tick) waiting_.proposed({index, raft_->term()});
  if (index == 0) {
    no_tick_before_ = saturating_add(env_.clock.now(), config_.store.heartbeat);
  } else if (proposing_.has_header) {
    clock_.count(proposing_.elapsed_ms);
    last_header_ = {index, env_.clock.now()};
  }
}

// ---- ticks ----

// When the next key is due; never, unless this member is the leader and knows the store time.
TimePoint Replica::next_expiry() const {
  if (raft_->role() != raft::Role::leader || applied_ < own_first_) return TimePoint::max();
  const std::optional<std::int64_t> expiry = keyspace_.next_expiry_ms();
  return expiry ? clock_.moment_of(*expiry) : TimePoint::max();
}

// Only one header is on its way, so ticks cannot pile up while nothing is committed.
TimePoint Replica::next_tick() const {
  if (is_loading_ || last_header_.index > applied_ || !store_can_write()) return TimePoint::max();
  if (keyspace_.data_version() < version_to_write()) return no_tick_before_;
  if (applied_ < own_first_) return TimePoint::max();
  if (keyspace_.has_expired_keys()) return no_tick_before_;
  if (!keyspace_.next_expiry_ms()) return TimePoint::max();
  // Unless somebody waits, keys that are due within a short time share a tick.
  const Duration gap =
      waiting_.has_reads_up_to(applied_) ? Duration(0) : config_.store.heartbeat / 5;
  const TimePoint due = std::max(next_expiry(), saturating_add(last_header_.at, gap));
  // A failover loses the time since the last header.
  const TimePoint periodic = saturating_add(last_header_.at, config_.store.leader_timeout);
  return std::max(std::min(due, periodic), no_tick_before_);
}

void Replica::plan_tick() {
  if (raft_->role() != raft::Role::leader) return;
  const TimePoint at = next_tick();
  if (at == TimePoint::max()) return;
  if (at <= env_.clock.now()) {
    events_.try_send(raft::Propose());
  } else {
    timers_.propose_at(at);
  }
}

// A read that has arrived after a deadline waits for the tick. But late is not wrong, and reads
// must work when nothing can be written. So it does not wait for long.
void Replica::execute_reads() {
  if (!waiting_.has_reads_up_to(applied_)) return;
  TimePoint arrived_before = TimePoint::max();
  if (raft_->role() == raft::Role::leader && applied_ >= own_first_) {
    const TimePoint now = env_.clock.now();
    keyspace_.set_present(clock_.time_at(now) - keyspace_.time_ms(), wall_ms_of(env_.clock));
    if (store_can_write())
      arrived_before = std::max(next_expiry(), now - config_.store.leader_timeout);
  }
  keyspace_.set_position(applied_);
  waiting_.execute_reads(applied_, keyspace_, arrived_before);
  if (waiting_.has_reads_up_to(applied_)) env_.probes.reached("read waits for a tick");
}

// ---- the clocks of the other members ----

void Replica::check_clocks() {
  if (raft_->role() != raft::Role::leader || !keyspace_.next_expiry_ms())
    return clock_check_.clear();
  const Duration gain = clock_check_.take_gain(raft_->configuration().majority(), env_.clock.now());
  if (gain > Duration(0)) env_.probes.reached("store time held back");
  clock_.hold_back(gain);
  for (const raft::Server& server : raft_->configuration().servers) {
    if (!server.votes || server.id == raft_->self() || !membership_->is_reachable(server.id))
      continue;
    if (asked_for_clock_.insert(server.id).second) tasks_->spawn(ask_for_clock(server.id));
  }
}

Task<void> Replica::ask_for_clock(raft::ServerId server) {
  ClockReading reading;
  reading.asked = env_.clock.now();
  const ForwardResult result = co_await links_->forward(server, false, clock_request, 1, 2);
  reading.answered = env_.clock.now();
  asked_for_clock_.erase(server);
  ReplyValue value;
  const Hello* const hello = links_->hello_of(server);
  if (hello == nullptr || !parse_reply(result.replies, value) ||
      value.type != ReplyValue::Type::integer)
    co_return;
  reading.instance = hello->instance;
  // Limited, so that no difference can overflow.
  constexpr std::int64_t limit = std::int64_t{1} << 61U;
  reading.clock = Duration(std::clamp(value.integer, -limit, limit));
  clock_check_.add(server, reading);
}

// False if the request is something else.
bool Replica::tell_clock(const ForwardedRequest& request, Reply& replies) const {
  if (request.requests != clock_request) return false;
  replies.integer(env_.clock.now().time_since_epoch().count());
  return true;
}

}  // namespace piccolo::store
