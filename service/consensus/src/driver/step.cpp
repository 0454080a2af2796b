// The task that passes events to the consensus core and performs its actions.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::consensus {
namespace {

// Null unless the event is the arrival of such a message.
template <class Body>
const Body* body_of(const raft::Event& event) {
  const auto* const receive = std::get_if<raft::Receive>(&event);
  return receive == nullptr ? nullptr : std::get_if<Body>(&receive->message.body);
}

}  // namespace

void Driver::received(raft::Message message) {
  if (observer_ != nullptr) observer_->received(message);
  if (const auto* const install = std::get_if<raft::InstallSnapshot>(&message.body)) {
    health_->heard_of_commit(install->snapshot.last_included.index);
    return transfer_->announced(std::move(message));
  }
  if (const auto* const entries = std::get_if<raft::AppendEntries>(&message.body))
    health_->heard_of_commit(entries->leader_commit);
  events_.try_send(raft::Receive{std::move(message)});
}

// Commands time out here, because the task of the steps may be waiting for the disk.
void Driver::timer_expired(raft::Event event) {
  if (std::holds_alternative<raft::LeaderTimeout>(event)) machine_.expire_requests();
  events_.try_send(std::move(event));
}

Task<void> Driver::step_forever() {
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
bool Driver::complete(raft::Event& event) {
  if (auto* const durable = std::get_if<raft::Durable>(&event)) {
    durable->last = files_.durable();
  } else if (auto* const propose = std::get_if<raft::Propose>(&event)) {
    propose->command = machine_.next_entry();
    return propose->command != nullptr;
  } else if (std::holds_alternative<raft::Read>(event)) {
    return machine_.take_reads();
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

// Safety depends on the order of these phases. Whatever a message of this step promises must be on
// the disk before the message is sent, or a power loss could make this member break its word: it
// could vote twice in a term, or claim a snapshot that it does not have. Only entries are sent
// while they are being written, because the core does not count them until it gets `raft::Durable`.
Task<Result<void>> Driver::step(raft::Event event) {
  std::shared_ptr<SnapshotWriter> content;
  if (body_of<raft::InstallSnapshot>(event) != nullptr) content = transfer_->take_received();
  if ((files_.cluster() == 0 || membership_->is_fresh()) && Membership::begins_log(event)) {
    const Result<bool> has_entered = co_await enter_group(event);
    if (!has_entered) co_return failure(has_entered.error());
    if (!*has_entered) co_return Result<void>();  // if the sender is still there, it sends it again
  }

  const raft::ServerId heir = heir_after_removal();
  const raft::Term term = raft_->term();
  const raft::Actions actions = raft_->step(event);
  report(event, actions);

  Result<void> stored = check_entries_after(raft_->log().last_index() - actions.appended);
  if (stored && must_store(actions)) stored = co_await store_promises(actions, content.get());
  if (!stored) co_return stored;

  const bool is_leader_timeout = std::holds_alternative<raft::LeaderTimeout>(event);
  event_log_->stepped(is_leader_timeout);
  transfer_->drop_stale();
  change_log(actions);
  for (const raft::Message& message : actions.messages) send(message);
  if (heir != 0 && !is_leader() && !is_leader_timeout && raft_->term() == term)
    send({raft_->self(), heir, term, raft::TimeoutNow()});

  update_parts(event, actions);
  co_return apply_and_review(is_leader_timeout);
}

// Before the first entry. Returns false if the event must be ignored.
Task<Result<bool>> Driver::enter_group(const raft::Event& event) {
  const std::uint64_t cluster = membership_->join(event);
  if (cluster == 0) co_return false;
  const Versions versions{first_version, membership_->format_of(event)};
  Result<void> done;
  if (files_.cluster() == 0) done = co_await files_.set_cluster(cluster);
  if (done && exceeds_files(versions)) done = co_await use_versions(versions);
  if (!done) co_return failure(done.error());
  co_return true;
}

void Driver::report(const raft::Event& event, const raft::Actions& actions) {
  if (observer_ != nullptr) observer_->stepped(event, actions);
  machine_.stepped(event, actions);
  mark_probes(event, actions);
  if (std::holds_alternative<raft::Propose>(event)) machine_.proposed(actions.proposed);
}

// Rare moments, at which simulations aim faults.
void Driver::mark_probes(const raft::Event& event, const raft::Actions& actions) const {
  const Probes& probes = env_.probes;
  if (actions.vote && actions.vote->voted_for != 0) probes.reached("voted");
  if (actions.restore) probes.reached("snapshot installed");
  if (actions.drop_from != 0) probes.reached("log entries overwritten");
  if (actions.proposed != 0 && std::holds_alternative<raft::ChangeConfiguration>(event)) {
    probes.reached("members changed");
  }
  if (body_of<raft::TimeoutNow>(event) != nullptr) probes.reached("asked to lead");
}

bool Driver::must_store(const raft::Actions& actions) const {
  return actions.vote || actions.restore || digests_->standing() != files_.standing() ||
         exceeds_files(versions_after(raft_->log().last_index() - actions.appended));
}

// `content` is that of a snapshot that has arrived.
Task<Result<void>> Driver::store_promises(const raft::Actions& actions, SnapshotWriter* content) {
  if (actions.vote) {
    is_writing_vote_ = true;
    const Result<void> written = co_await files_.write_vote(*actions.vote);
    is_writing_vote_ = false;
    if (!written) co_return written;
    durable_vote_ = *actions.vote;
  }
  const Versions versions = versions_after(raft_->log().last_index() - actions.appended);
  if (exceeds_files(versions)) {
    const Result<void> raised = co_await use_versions(versions);
    if (!raised) co_return raised;
  }
  if (actions.restore) digests_->will_be_replaced();
  if (digests_->standing() != files_.standing()) {
    const Result<void> written = co_await files_.write_standing(digests_->standing());
    if (!written) co_return written;
  }
  if (!actions.restore) co_return Result<void>();
  PICCOLO_ASSERT(content != nullptr && content->snapshot() == *actions.restore,
                 "the received content belongs to another snapshot");
  const Result<void> finished = co_await content->finish();
  digests_->will_be_replaced();  // again, because an earlier load may have ended meanwhile
  if (finished && !std::exchange(progress_.is_loading, true)) tasks_->spawn(load_data());
  co_return finished;
}

void Driver::change_log(const raft::Actions& actions) {
  bool has_configuration = false;
  if (actions.drop_from != 0) {
    files_.drop_from(actions.drop_from);
    has_configuration = true;  // perhaps an older one again
  }
  const raft::Log& log = raft_->log();
  for (raft::Index index = log.last_index() - actions.appended; index < log.last_index();) {
    const raft::Entry& entry = log[++index];
    files_.append(entry);
    if (!unsynced_since_) unsynced_since_ = env_.clock.now();
    has_configuration = has_configuration || entry.kind == raft::Entry::Kind::configuration;
  }
  if (has_configuration) {
    membership_->use_configuration();
    abilities_->review();
  }
}

void Driver::send(const raft::Message& message) {
  PICCOLO_ASSERT(durable_vote_ == raft_->vote(),
                 "a message would leave before the vote is durable");
  if (observer_ != nullptr) observer_->sent(message);
  if (std::holds_alternative<raft::InstallSnapshot>(message.body)) {
    tasks_->spawn(transfer_->send(std::make_shared<raft::Message>(message)));
  } else if (!links_->send(message)) {
    links_->send_back(message);
  }
}

void Driver::update_parts(const raft::Event& event, const raft::Actions& actions) {
  if (actions.read) machine_.reads_confirmed(actions.read->index);
  if (actions.restart_timers) {
    timers_.restart();
    // While a follower hears its leader, it gets no `LeaderTimeout`.
    machine_.expire_requests();
  }
  check_role();
  membership_->stepped(event);
}

Result<void> Driver::apply_and_review(bool is_leader_timeout) {
  Result<void> applied;
  if (!progress_.is_loading) {
    PICCOLO_ASSERT(progress_.applied >= raft_->log().base().index,
                   "entries were dropped before they were applied");
    PICCOLO_ASSERT(progress_.applied <= raft_->commit_index(),
                   "an entry was applied that is not committed");
    applied = machine_.apply_committed();
  }
  machine_.step_ended(health_->review_if_due());
  if (applied && is_leader_timeout) membership_->review();
  return applied;
}

void Driver::check_role() {
  if (is_leader() && std::exchange(last_led_, raft_->term()) != raft_->term()) {
    steady_time_->elected();
    machine_.elected();
    env_.probes.reached("leader elected");
    if (observer_ != nullptr) observer_->became_leader(raft_->term());
  }
  if (!is_leader()) machine_.not_leading();
  timers_.set_leader(is_leader());
  leader_known_.set(raft_->leader() != 0 ? raft_->term() : 0);
}

std::string unknown_in_entry(const raft::Entry& entry) {
  switch (entry.kind) {
    case raft::Entry::Kind::command:
      return {};
    case raft::Entry::Kind::configuration: {
      const auto configuration = raft::configuration_from(*entry.data);
      return configuration && configuration->voters() > 0 ? "" : "an invalid list of members";
    }
    case raft::Entry::Kind::no_op:
      return entry.data->empty() ? "" : "data, although it is a no-op";
  }
  return fmt::format("the unknown kind {}", static_cast<unsigned>(entry.kind));
}

Result<void> Driver::check_entries_after(raft::Index index) {
  while (index < raft_->log().last_index()) {
    const std::string what = unknown_in_entry(raft_->log()[++index]);
    if (!what.empty()) return refuse_entry(index, what);
  }
  return {};
}

Result<void> Driver::refuse_entry(raft::Index index, std::string_view what) {
  env_.log.error(
      "Entry {} of the log has {}. This member stops, because its data would differ from that of "
      "the others. Upgrade it to their version of {}",
      index, what, settings_.terms.program);
  return failure(Errc::unknown_version);
}

void Driver::applied(raft::Position at, const raft::Entry& entry, std::uint64_t work) {
  PICCOLO_ASSERT(at.index == progress_.applied + 1, "entries must be applied in their order");
  progress_.applied = at.index;
  progress_.replay_work += work;
  if (entry.kind == raft::Entry::Kind::configuration) membership_->introduce();
  const std::optional<std::uint64_t> digest = machine_.digest();
  if (digest) digests_->applied(at, *digest);
  if (observer_ != nullptr) observer_->applied({at, site_hash(*entry.data), digest.value_or(0)});
}

// While a snapshot replaces the log, the entry may be gone.
void Driver::digest_found() {
  const std::optional<std::uint64_t> digest = machine_.digest();
  if (digest && progress_.applied >= raft_->log().base().index)
    digests_->applied(raft_->log().at(progress_.applied), *digest);
}

Task<void> Driver::load_data() {
  const Result<void> loaded = co_await snapshots_->load();
  check(loaded);
  if (!loaded) co_return;
  progress_.is_loading = false;
  machine_.loaded();
  digests_->loaded();
  const std::optional<std::uint64_t> digest = machine_.digest();
  if (digest) digests_->applied(files_.snapshot().last_included, *digest);
  membership_->use_configuration();
  if (observer_ != nullptr)
    observer_->restored(files_.snapshot().last_included, digest.value_or(0));
  wake();
}

Task<void> Driver::watch_log() {
  for (;;) {
    const Result<void> done = co_await files_.log_progress();
    check(done);
    if (!done) co_return;
    if (const std::optional<TimePoint> since = std::exchange(unsynced_since_, std::nullopt)) {
      const TimePoint now = env_.clock.now();
      sync_times_.add(now - *since);
      if (files_.durable().index < raft_->log().last_index()) unsynced_since_ = now;
    }
    wake();
  }
}

}  // namespace piccolo::consensus
