// The leader's side of commands. Those that arrive while an entry is on its way share the next
// entry, so a single command does not wait for others, and many commands share one sync.

#include <algorithm>
#include <limits>
#include <utility>

#include "member/replica.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {
namespace {

using Kind = Answer::Kind;

// Commands that wait for their entry. Beyond this, clients must try again.
constexpr std::size_t collected_bytes_max = std::size_t{32} << 20U;

// Makes the entry drop the sessions whose replies exceed the limit. It closes them after its other
// commands, as their own clients could, so every member that knows format 2 does the same.
void limit_reply_bytes(Entry& entry, const Sessions& sessions, std::uint64_t bytes_max) {
  if (sessions.reply_bytes() <= bytes_max) return;
  if (entry.format == first_format) {
    // That format can only drop the least recently used sessions. Those of the entry stay.
    entry.sessions_max = std::min<std::uint64_t>(
        entry.sessions_max, sessions.count_within(bytes_max) + entry.commands.size());
    return;
  }
  // The number must be above those of all commands that the client has sent meanwhile.
  constexpr std::uint64_t last = std::numeric_limits<std::uint64_t>::max();
  for (const std::uint64_t id : sessions.causes_of_excess(bytes_max))
    entry.commands.push_back({id, last, last, "", std::string(close_body)});
}

}  // namespace

Answer Replica::redirect() const {
  Answer answer(Kind::try_again, Error::no_leader);
  const raft::Raft& raft = driver_.raft();
  const consensus::Hello* const leader = driver_.links().hello_of(raft.leader());
  if (leader != nullptr && raft.leader() != raft.self()) answer.leader = leader->client_address;
  return answer;
}

Answer Replica::answer_with(std::string reply) const {
  Answer answer(std::move(reply));
  answer.group = driver_.files().cluster();
  return answer;
}

std::optional<Answer> Replica::refusal_as_leader(std::string_view application,
                                                 const Sender& sender) const {
  if (application != type_->name) return Answer(Kind::refused, Error::other_application);
  const std::uint64_t group = driver_.files().cluster();
  if (sender.group != 0 && group != 0 && sender.group != group) {
    Answer answer(Kind::try_again, Error::other_group);
    answer.group = group;
    return answer;
  }
  if (has_stopped_ || !driver_.is_leader() || driver_.digests().is_outvoted()) return redirect();
  return std::nullopt;
}

// A command that cannot be applied would stop every member, so it must not reach the log.
std::optional<Answer> Replica::refusal_of(std::string_view name, bool is_query,
                                          std::uint32_t& since, std::string_view body) {
  if (body.size() > options_.request_bytes_max) return Answer(Kind::refused, Error::too_large);
  if (since > type_->version) return Answer(Kind::refused, Error::not_upgraded);
  const std::optional<std::size_t> request = type_->find(name, is_query);
  if (!request) return Answer(Kind::refused, Error::unknown_request);
  rpc::detail::DecodeBudget budget(rpc::Options(), body.size());
  const Fit fit = type_->requests[*request].fit(body);
  if (!is_understood(fit))
    return Answer(Kind::refused, fit == Fit::invalid ? Error::bad_request : Error::unknown_request);
  // A client that understates `since` must not make the older members stop.
  if (fit == Fit::complete) since = std::max(since, type_->requests[*request].since);
  if (since <= driver_.version_to_write()) return std::nullopt;
  consensus::Abilities& abilities = driver_.abilities();
  abilities.review();
  // A member that has not been heard yet only counts as old until it connects.
  const bool is_certain = driver_.are_versions_held() ||
                          (abilities.common_version() < since &&
                           driver_.links().hello_of(abilities.oldest_member()) != nullptr);
  return Answer(is_certain ? Kind::refused : Kind::try_again, Error::not_upgraded);
}

std::optional<Answer> Replica::refusal_of(const LoggedCommand& command, std::uint32_t& since) {
  if (!command.is_control()) return refusal_of(command.name, false, since, command.body);
  since = 1;
  if (driver_.format_to_write() > first_format) return std::nullopt;
  return Answer(Kind::refused, Error::not_upgraded);
}

Task<Result<Answer>> Replica::propose(Propose& request) {
  LoggedCommand& command = request.command;
  std::optional<Answer> refusal = refusal_as_leader(request.application, request.sender);
  if (!refusal && command.session != 0) refusal = refusal_of(command, request.since);
  if (refusal) co_return *std::move(refusal);
  if (driver_.health().is_majority_full()) co_return Answer(Kind::try_again, Error::disk_full);
  if (!driver_.health().can_write()) co_return redirect();  // another member is about to lead
  if (collected_bytes_ >= collected_bytes_max) co_return Answer(Kind::try_again, Error::overloaded);

  if (collected_.empty() || collected_.back()->bytes >= sizes_.batch_bytes)
    collected_.push_back(std::make_shared<Batch>());
  const std::shared_ptr<Batch> batch = collected_.back();
  const std::size_t place = batch->commands.size();
  if (command.session != 0) batch->needs.data = std::max(batch->needs.data, request.since);
  if (command.session != 0 && command.is_control()) batch->needs.format = first_format + 1;
  batch->commands.push_back(command.session == 0 ? LoggedCommand() : std::move(command));
  const std::size_t bytes = sizeof command + batch->commands.back().body.size();
  batch->bytes += bytes;
  collected_bytes_ += bytes;
  ask_for_entry();
  while (!batch->is_finished) {
    const Result<void> waited = co_await batch->finished.wait();
    if (!waited) co_return failure(waited.error());
  }
  if (batch->failure) co_return *batch->failure;
  CommandOutcome& outcome = batch->outcomes.at(place);
  if (outcome.error) co_return Answer(Kind::refused, *outcome.error);
  co_return answer_with(std::move(outcome.reply));
}

// Without commands, the leader still needs entries to raise the versions and to compare the states.
void Replica::ask_for_entry() {
  if (is_entry_wanted_ || !driver_.is_leader() || driver_.progress().is_loading) return;
  if (driver_.snapshots().is_log_too_long()) return;
  if (collected_.empty()) {
    if (!proposed_.empty() || is_busy_ || env_.clock.now() < no_empty_entry_before_) return;
    if (!driver_.health().store_can_write()) return;
    const bool can_rise =
        versions_.data < driver_.version_to_write() || versions_.format < driver_.format_to_write();
    if (!can_rise && !is_comparison_due()) return;
    no_empty_entry_before_ = saturating_add(env_.clock.now(), options_.heartbeat);
    collected_.push_back(std::make_shared<Batch>());
  }
  if (proposed_.empty() || collected_.size() > 1) is_entry_wanted_ = driver_.post(raft::Propose());
}

void Replica::step_ended(bool is_periodic) {
  ask_for_entry();
  plan_tick();
  if (!is_periodic) return;
  if (driver_.digests().is_outvoted()) redirect_watches();
  if (driver_.raft().leader() != 0 && are_timers_stopped()) {
    const std::string why = held_back();
    env_.log.log(stopped_timers_.count(env_.clock.now()),
                 "No timer runs until the group uses format 2, and {}", why);
  }
  env_.probes.publish("role", driver_.role(), "term", driver_.raft().term());
  driver_.steady_time().check_drift(driver_.format_to_write() > first_format);
  if (machine() != nullptr && !is_busy_) time_.review(state_->context().time);
}

std::shared_ptr<const std::string> Replica::next_entry() {
  if (collected_.empty() && next_tick() <= env_.clock.now())
    collected_.push_back(std::make_shared<Batch>());
  is_entry_wanted_ = false;
  if (collected_.empty() || driver_.progress().is_loading) return nullptr;
  const std::optional<WallTime> time = time_.now();
  if (!time) return nullptr;  // no majority is connected, and a later step asks again
  const std::shared_ptr<Batch> batch = std::move(collected_.front());
  collected_.pop_front();
  collected_bytes_ -= batch->bytes;
  Entry entry;
  entry.format = driver_.format_to_write();
  entry.version = driver_.version_to_write();
  // An older member has joined since the commands were accepted.
  if (batch->needs.data > entry.version || batch->needs.format > entry.format) {
    finish(*batch, Answer(Kind::try_again, Error::not_upgraded));
    return nullptr;
  }
  entry.leader_version = type_->version;
  entry.time = *time;
  entry.elapsed = proposed_time_ = driver_.steady_time().uncounted(env_.clock.now());
  entry.runs_timers = entry.format > first_format && type_->has_timers(entry.version);
  no_tick_before_ = saturating_add(env_.clock.now(), options_.heartbeat / 5);
  entry.session_timeout = options_.session_timeout;
  entry.sessions_max = options_.sessions_max;
  entry.compares = !is_busy_ && is_comparison_due();
  if (entry.compares) {
    next_comparison_ = saturating_add(env_.clock.now(), options_.compare_interval);
    answered_doubts_ = driver_.digests().doubts();
  }
  entry.commands = std::move(batch->commands);
  limit_reply_bytes(entry, state_->sessions(), options_.session_bytes_max);
  proposed_.push_back(batch);
  // The log keeps it until the next snapshot, so it must not have spare capacity.
  std::string bytes;
  bytes.reserve(batch->bytes);
  put_in_format(bytes, entry, entry.format);
  bytes.shrink_to_fit();
  return std::make_shared<const std::string>(std::move(bytes));
}

void Replica::proposed(raft::Index index) {
  PICCOLO_ASSERT(!proposed_.empty(), "each proposal has a batch");
  proposed_.back()->at = {index, driver_.raft().term()};
  if (index != 0) return driver_.steady_time().count(proposed_time_);
  // The leader is handing over, or too much is uncommitted.
  finish(*proposed_.back(), Answer(Kind::try_again, Error::overloaded));
  proposed_.pop_back();
}

void Replica::not_leading() {
  redirect_watches();
  if (type_->leader_task && own_first_ != 0) state_changed_.notify();
  if (collected_.empty() && proposed_.empty()) return;
  Answer answer = redirect();
  for (const auto& batch : std::exchange(collected_, {})) finish(*batch, answer);
  collected_bytes_ = 0;
  answer.kind = Kind::unsure;
  for (const auto& batch : std::exchange(proposed_, {})) finish(*batch, answer);
}

void Replica::finish(Batch& batch, std::optional<Answer> failure) {
  batch.is_finished = true;
  batch.failure = std::move(failure);
  batch.finished.notify();
}

}  // namespace piccolo::replication::detail
