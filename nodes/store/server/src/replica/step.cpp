// The task that passes events to the consensus core and performs its actions, and the application
// of committed entries.

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"
#include "replica/entry_check.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

// Null unless the event is the arrival of such a message.
template <class Body>
const Body* body_of(const raft::Event& event) {
  const auto* const receive = std::get_if<raft::Receive>(&event);
  return receive == nullptr ? nullptr : std::get_if<Body>(&receive->message.body);
}

}  // namespace

void Replica::received(raft::Message message) {
  if (observer_ != nullptr) observer_->received(message);
  if (std::holds_alternative<raft::InstallSnapshot>(message.body)) {
    transfer_->announced(std::move(message));
  } else {
    events_.try_send(raft::Receive{std::move(message)});
  }
}

// Commands time out here, because the task of the steps may be waiting for the disk.
void Replica::timer_expired(raft::Event event) {
  if (std::holds_alternative<raft::LeaderTimeout>(event)) {
    waiting_.expire(env_.clock.now() - config_.store.request_timeout);
  }
  events_.try_send(std::move(event));
}

Task<void> Replica::step_forever() {
  for (;;) {
    auto event = co_await events_.receive();
    if (!event) co_return;
    const bool is_complete = complete(*event);
    if (!is_complete) continue;
    const Result<void> done = co_await step(std::move(*event));
    check(done);
    if (!done) co_return;
  }
}

// Adds what is only known now. False: the event is ignored, as if it was lost or came later.
bool Replica::complete(raft::Event& event) {
  if (auto* const durable = std::get_if<raft::Durable>(&event)) {
    durable->last = files_.durable();
  } else if (auto* const propose = std::get_if<raft::Propose>(&event)) {
    propose->command = proposals_->next_entry();
    return propose->command != nullptr;
  } else if (std::holds_alternative<raft::Read>(event)) {
    return waiting_.take_reads();
  } else if (std::holds_alternative<raft::ElectionTimeout>(event)) {
    return timers_.take_election_timeout() && !membership_->was_removed() &&
           !digests_->is_outvoted();
  } else if (std::holds_alternative<raft::LeaderTimeout>(event)) {
    return timers_.take_leader_timeout();
  } else if (body_of<raft::TimeoutNow>(event) != nullptr) {
    return !digests_->is_outvoted();
  } else if (const auto* const entries = body_of<raft::AppendEntries>(event)) {
    if (entries->entries.empty() || (!files_.is_full() && !snapshots_->is_log_too_long()))
      return true;
    // A new leader can only answer reads when its first entry is committed. The log has a reserve.
    return std::ranges::count(entries->entries, raft::Entry::Kind::no_op, &raft::Entry::kind) > 0;
  }
  return true;
}

Task<Result<void>> Replica::step(raft::Event event) {
  std::shared_ptr<SnapshotWriter> content;
  if (body_of<raft::InstallSnapshot>(event) != nullptr) content = transfer_->take_received();
  Result<void> done;
  if ((files_.cluster() == 0 || membership_->is_fresh()) && Membership::begins_log(event)) {
    const std::uint64_t cluster = membership_->join(event);
    if (cluster == 0) co_return done;  // if the sender is still there, it sends it again
    if (files_.cluster() == 0) done = co_await files_.set_cluster(cluster);
    if (!done) co_return done;
  }
  const bool is_proposal = std::holds_alternative<raft::Propose>(event);
  const bool is_leader_timeout = std::holds_alternative<raft::LeaderTimeout>(event);
  const raft::Actions actions = raft_->step(event);
  if (observer_ != nullptr) observer_->stepped(event, actions);
  contact_->stepped(event, actions);
  mark_probes(event, actions);
  if (is_proposal) proposals_->proposed(actions.proposed);
  const raft::Index unchanged = raft_->log().last_index() - actions.appended;
  done = check_entries_after(unchanged);
  is_writing_vote_ = true;
  if (done && actions.vote) done = co_await files_.write_vote(*actions.vote);
  is_writing_vote_ = false;
  const std::uint32_t version = version_after(unchanged);
  if (done && version > files_.data_version()) done = co_await use_data_version(version);
  if (done && actions.restore) {
    PICCOLO_ASSERT(content && content->snapshot() == *actions.restore,
                   "the received content belongs to another snapshot");
    done = co_await content->finish();
    if (done && !std::exchange(data_.is_loading, true)) tasks_->spawn(load_data());
  }
  if (!done) co_return done;
  event_log_->stepped(is_leader_timeout);
  transfer_->drop_stale();
  perform(actions);
  done = apply_committed();
  if (!work_->is_paused())
    event_log_->review_quota(data_.keyspace.used_bytes(), abilities_->quota_bytes());
  if (health_->review_if_due()) proposals_->check_clocks();
  proposals_->plan_tick();
  if (done && is_leader_timeout) {
    membership_->review();
  }
  co_return done;
}

// Rare moments, at which simulations aim faults.
void Replica::mark_probes(const raft::Event& event, const raft::Actions& actions) const {
  const Probes& probes = env_.probes;
  if (actions.vote && actions.vote->voted_for != 0) probes.reached("voted");
  if (actions.restore) probes.reached("snapshot installed");
  if (actions.drop_from != 0) probes.reached("log entries overwritten");
  if (actions.proposed != 0 && std::holds_alternative<raft::ChangeConfiguration>(event)) {
    probes.reached("members changed");
  }
  if (body_of<raft::TimeoutNow>(event) != nullptr) probes.reached("asked to lead");
}

void Replica::perform(const raft::Actions& actions) {
  bool has_configuration = false;
  if (actions.drop_from != 0) {
    files_.drop_from(actions.drop_from);
    has_configuration = true;  // perhaps an older one again
  }
  const raft::Log& log = raft_->log();
  for (raft::Index index = log.last_index() - actions.appended; index < log.last_index();) {
    const raft::Entry& entry = log[++index];
    files_.append(entry);
    if (!statistics_.unsynced_since) statistics_.unsynced_since = env_.clock.now();
    has_configuration = has_configuration || entry.kind == raft::Entry::Kind::configuration;
  }
  if (has_configuration) {
    membership_->use_configuration();
    abilities_->review();
  }
  for (const raft::Message& message : actions.messages) {
    if (observer_ != nullptr) observer_->sent(message);
    if (std::holds_alternative<raft::InstallSnapshot>(message.body)) {
      tasks_->spawn(transfer_->send(std::make_shared<raft::Message>(message)));
    } else {
      const bool is_sent = links_->send(message);
      if (!is_sent) links_->send_back(message);
    }
  }
  if (actions.read) waiting_.confirmed(actions.read->index);
  if (actions.restart_timers) {
    timers_.restart();
    // While a follower hears its leader, it gets no `LeaderTimeout`.
    waiting_.expire(env_.clock.now() - config_.store.request_timeout);
  }
  check_role();
  membership_->stepped();
}

void Replica::check_role() {
  const bool is_leader = raft_->role() == raft::Role::leader;
  if (proposals_->check_election()) {
    env_.probes.reached("leader elected");
    if (observer_ != nullptr) observer_->became_leader(raft_->term());
  }
  if (!is_leader) {
    scripts_->cancel();
    waiting_.refuse_writes();
  }
  timers_.set_leader(is_leader);
  leader_known_.set(raft_->leader() != 0 ? raft_->term() : 0);
}

Result<void> Replica::check_entries_after(raft::Index index) {
  while (index < raft_->log().last_index()) {
    const std::string what = unknown_in_entry(raft_->log()[++index]);
    if (!what.empty()) return refuse_entry(index, what);
  }
  return {};
}

Result<void> Replica::refuse_entry(raft::Index index, std::string_view what) {
  env_.log.error(
      "Entry {} of the log has {}. This member stops, because its data would differ from that of "
      "the others. Upgrade it to their version of Piccolo",
      index, what);
  return failure(Errc::unknown_version);
}

Result<void> Replica::apply_committed() {
  if (data_.is_loading) return {};
  // Otherwise, reads would wait for as long as entries pause.
  if (work_->is_free() && std::exchange(applying_.has_paused, false)) proposals_->execute_reads();
  if (!work_->is_free() && !scripts_->is_paused()) return {};
  const raft::Log& log = raft_->log();
  PICCOLO_ASSERT(data_.index >= log.base().index, "entries were dropped before they were applied");
  PICCOLO_ASSERT(data_.index <= raft_->commit_index(),
                 "an entry was applied that is not committed");
  data_.replies.begin_step(config_.store.client_buffer_bytes, statistics_.clients.buffer_bytes);
  // A short entry can be much work: a tick, or a script.
  const std::uint64_t work_before = data_.keyspace.work();
  for (std::size_t bytes = 0; data_.index < raft_->commit_index() &&
                              bytes + (data_.keyspace.work() - work_before) < sizes_.apply_bytes;) {
    bytes += log[data_.index + 1].bytes();
    apply(data_.index + 1);
    if (!outcome_) return outcome_;
    if (work_->is_paused()) break;
  }
  proposals_->execute_reads();
  waiting_.continue_writes();
  if (data_.index < raft_->commit_index() && !work_->is_paused()) wake();
  snapshots_->take_if_due();
  return {};
}

void Replica::apply(raft::Index index) {
  const raft::Entry& entry = raft_->log()[index];
  const raft::Position at{index, entry.term};
  scripts_->cancel();
  applying_ = {at, entry, data_.keyspace.work()};
  waiting_.reached(at);
  forwarded_->reached(at.term);
  if (entry.kind != raft::Entry::Kind::command) return finish_entry();
  work_->run([this] { execute_entry(); }, [this] { finish_entry(); });
  applying_.has_paused = work_->is_paused();
}

void Replica::execute_entry() {
  const raft::Position at = applying_.at;
  const std::string& requests = *applying_.entry.data;
  std::vector<std::string_view> keys;
  applying_.unknown = unknown_in_command_entry(requests, known_version_, &keys);
  if (!applying_.unknown.empty()) return;
  if (requests.size() >= sizes_.long_request_bytes) work_->pause_if_due(1);
  if (keys.size() > 1) data_.keyspace.prefetch(keys);
  if (forwarded_->execute(requests, data_.keyspace, data_.replies)) return;
  const bool leads = raft_->role() == raft::Role::leader && raft_->term() == at.term;
  waiting_.execute(at, requests, data_.keyspace, data_.replies, leads);
}

void Replica::finish_entry() {
  const raft::Position at = applying_.at;
  const raft::Entry entry = std::move(applying_.entry);
  if (!applying_.unknown.empty()) return check(refuse_entry(at.index, applying_.unknown));
  data_.index = at.index;
  data_.replay_work += data_.keyspace.work() - applying_.work_before;
  if (entry.kind == raft::Entry::Kind::configuration) membership_->introduce();
  proposals_->applied(at.index);
  digests_->applied(at, data_.keyspace.digest());
  if (observer_ != nullptr)
    observer_->applied({at, site_hash(*entry.data), data_.keyspace.digest()});
}

// Of the data, and of the entries after this one.
std::uint32_t Replica::version_after(raft::Index index) const {
  if (files_.data_version() == known_version_) return known_version_;
  std::uint32_t version = data_.keyspace.data_version();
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
  health_->review();
  co_return done;
}

Task<void> Replica::load_data() {
  const Result<void> loaded = co_await snapshots_->load();
  check(loaded);
  if (!loaded) co_return;
  data_.is_loading = false;
  waiting_.skip(data_.index);
  forwarded_->skip();
  digests_->applied(files_.snapshot().last_included, data_.keyspace.digest());
  membership_->use_configuration();
  if (observer_ != nullptr) {
    observer_->restored(files_.snapshot().last_included, data_.keyspace.digest());
  }
  wake();
}

Task<void> Replica::watch_log() {
  for (;;) {
    const Result<void> done = co_await files_.log_progress();
    check(done);
    if (!done) co_return;
    if (const std::optional<TimePoint> since =
            std::exchange(statistics_.unsynced_since, std::nullopt)) {
      const TimePoint now = env_.clock.now();
      statistics_.syncs.add(now - *since);
      if (files_.durable().index < raft_->log().last_index()) statistics_.unsynced_since = now;
    }
    wake();
  }
}

}  // namespace piccolo::store
