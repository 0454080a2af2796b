// Where the commands of clients are executed: by the leader. Other members forward them.

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "protocol/forward_mark.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"
#include "replica/entry_check.hpp"
#include "replica/refused_requests.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

constexpr std::string_view disk_full =
    "DISKFULL Too many members have a full disk, so nothing was changed. Reads still work.";
constexpr std::string_view not_executed =
    "TRYAGAIN The members have no leader at the moment. Nothing was changed.";
constexpr std::string_view unknown =
    "UNKNOWN No majority has confirmed this write in time. The command may have been executed, or "
    "may still be.";

void add_errors(std::string_view text, std::size_t count, Reply& replies) {
  for (std::size_t reply = 0; reply < count; ++reply) replies.error(text);
}

// Removes the marks from the replies, and the executed writes from the requests.
void keep_put_off(std::string_view& requests, std::size_t& count, Reply& replies) {
  const std::size_t end = replies.bytes().find_last_not_of(put_off_mark) + 1;
  const std::size_t marks = replies.bytes().size() - end;
  replies.truncate(end);
  for (RequestParser request; count > marks; --count) take_request(requests, request);
}

// A newer member can forward writes that this version does not know. In the log, they would stop
// every member of this version.
bool refuse_unknown_writes(const ForwardedRequest& request, std::uint32_t known_version,
                           Reply& replies) {
  const std::string what = request.writes ? unknown_in_writes(request.requests, known_version) : "";
  if (what.empty()) return false;
  add_errors(fmt::format("ERR The leader got {}. Nothing was changed. Upgrade all members.", what),
             std::min<std::size_t>(request.count, request.requests.size()), replies);
  return true;
}

// Marked writes must reach the log all together or not at all, so none may need a newer version.
bool can_mark(std::string_view requests, std::uint32_t version) {
  if (version == newest_data_version) return true;
  return version > first_data_version && RefusedRequests(requests, version, "", false).empty();
}

// The port of a member with more memory lets them pass.
bool refuse_large_writes(std::string_view requests, std::size_t most, std::size_t count,
                         Reply& replies) {
  // A read of the port has some requests besides a large one, and a transaction has a frame.
  constexpr std::size_t margin = std::size_t{256} << 10U;
  if (most >= RequestLimits().bytes || requests.size() <= most + margin) return false;
  add_errors(
      fmt::format("OOM A member has only the memory for requests of {} bytes. Nothing was changed.",
                  most),
      count, replies);
  return true;
}

}  // namespace

Task<void> Replica::execute(Access access, std::string_view requests, std::size_t count,
                            Reply& replies) {
  const bool writes = access == Access::write;
  const TimePoint begin = env_.clock.now();
  const std::size_t all = count;
  TimePoint end = saturating_add(begin, config_.store.request_timeout);
  for (;;) {
    Commands commands(waiting_, writes, requests, replies);
    commands.count = count;
    commands.since = begin;
    const Outcome outcome = co_await execute_once(commands);
    const bool is_answered = outcome == Outcome::answered;
    if (is_answered && (!writes || !replies.bytes().ends_with(put_off_mark))) {
      co_return (writes ? statistics_.writes : statistics_.reads)
          .add(env_.clock.now() - begin, all);
    }
    if (writes && outcome == Outcome::unknown) co_return fail(unknown, count, replies);
    // What was certainly not executed can be tried again, and reads always can.
    if (is_answered) {
      env_.probes.reached("write put off");
      keep_put_off(requests, count, replies);
      end = saturating_add(env_.clock.now(), config_.store.request_timeout);
    }
    const Duration pause = is_answered ? Duration::zero() : config_.store.heartbeat;
    const auto slept = co_await env_.clock.sleep_for(pause);
    if (!slept) co_return;
    const auto has_leader =
        co_await with_timeout(env_.clock, end - env_.clock.now(), driver_.leader_known().wait());
    contact_->check_for_stall();
    const Fiber* const fiber = co_await this_fiber();
    if (fiber->cancel_requested()) co_return;
    if (!has_leader || env_.clock.now() >= end) co_return fail(not_executed, count, replies);
  }
}

bool Replica::has_passed(TimePoint deadline) {
  if (driver_.links().now() <= deadline) return false;
  env_.probes.reached("late write refused");
  return true;
}

void Replica::fail(std::string_view error, std::size_t count, Reply& replies) {
  statistics_.failed_commands += count;
  add_errors(error, count, replies);
}

// Appends replies only if the result is `answered`.
Task<Outcome> Replica::execute_once(const Commands& commands) {
  const raft::ServerId leader = leader_for_commands();
  if (data_.keyspace.data_version() < known_version_ || known_version_ < newest_data_version)
    return execute_if_known(leader, commands);
  return execute_at(leader, commands);
}

// While the store may still have an older data version. A leader of version 1 would write anything
// to the log, so a member that forwards to an older leader checks, too.
Task<Outcome> Replica::execute_if_known(raft::ServerId leader, const Commands& commands) {
  const std::string_view requests = commands.requests;
  Reply& replies = *commands.replies;
  const bool is_leader = leader == driver_.raft().self();
  const Hello* const other = is_leader ? nullptr : driver_.links().hello_of(leader);
  if (!is_leader && other == nullptr) co_return Outcome::not_executed;
  if (!is_leader && other->data_version >= newest_data_version) {
    co_return co_await execute_at(leader, commands);
  }
  const bool is_other_old = is_leader && driver_.abilities().oldest_member() != 0;
  const raft::ServerId old = is_other_old ? driver_.abilities().oldest_member() : leader;
  const std::uint64_t quota = driver_.abilities().quota_bytes();
  const std::uint32_t version = is_leader ? data_.keyspace.data_version() : other->data_version;
  const bool is_full =
      version == first_data_version && quota != 0 && data_.keyspace.used_bytes() > quota;
  const RefusedRequests refused(requests, version, driver_.membership().address_of(old), is_full);
  if (refused.empty()) co_return co_await execute_at(leader, commands);
  if (has_forward_mark(requests) ||
      (is_leader && refused.needs_newer_version() && may_raise_version()))
    co_return Outcome::not_executed;
  std::string text;
  Reply accepted(text, replies.protocol());
  if (refused.accepted_count() > 0) {
    Commands rest = commands;
    rest.requests = refused.accepted();
    rest.count = refused.accepted_count();
    rest.replies = &accepted;
    const Outcome outcome = co_await execute_at(leader, rest);
    if (outcome != Outcome::answered) co_return outcome;
  }
  refused.merge(text, replies);
  co_return Outcome::answered;
}

// Whether a command of a newer version should wait rather than fail.
bool Replica::may_raise_version() const {
  if (driver_.progress().is_loading || driver_.version_to_write() > data_.keyspace.data_version())
    return true;
  const bool is_new_leader =
      env_.clock.now() - proposals_->elected_at() < 2 * config_.store.leader_timeout;
  const raft::ServerId old = driver_.abilities().oldest_member();
  if (old == 0) return false;
  const bool is_leaving = driver_.raft().configuration().find(old) == nullptr;
  return is_leaving || (is_new_leader && !driver_.abilities().has_announced(old));
}

// While a vote waits for the disk, the core takes no step and learns of no leader. But commands can
// go to a member that says it leads.
raft::ServerId Replica::leader_for_commands() const {
  if (!driver_.is_writing_vote() || driver_.raft().leader() != 0) return driver_.raft().leader();
  for (const raft::Server& server : driver_.raft().configuration().servers) {
    const Hello* const hello = driver_.links().hello_of(server.id);
    if (server.id != driver_.raft().self() && hello != nullptr &&
        hello->health.leads >= driver_.raft().term())
      return server.id;
  }
  return 0;
}

Task<Outcome> Replica::execute_at(raft::ServerId leader, const Commands& commands) {
  const bool writes = commands.write;
  const std::string_view requests = commands.requests;
  const std::size_t count = commands.count;
  Reply& replies = *commands.replies;
  if (leader == 0) co_return Outcome::not_executed;
  if (leader == driver_.raft().self()) {
    if (writes && driver_.health().is_majority_full()) {
      fail(disk_full, count, replies);
      co_return Outcome::answered;
    }
    if (writes &&
        refuse_large_writes(requests, driver_.abilities().request_bytes(), count, replies)) {
      co_return Outcome::answered;
    }
    // Another member is about to lead.
    if (driver_.digests().is_outvoted() || (writes && !driver_.health().can_write()))
      co_return Outcome::not_executed;
    const Result<Outcome> outcome = co_await Commands(commands);
    co_return outcome.value_or(Outcome::unknown);
  }
  ForwardResult result;
  if (writes) {
    const bool marks =
        leader == driver_.raft().leader() && can_mark(requests, data_.keyspace.data_version());
    result = co_await forwarded_->forward(leader, commands, marks);
  } else {
    result = co_await driver_.links().forward(leader, writes, requests,
                                              static_cast<std::uint32_t>(count),
                                              static_cast<std::uint8_t>(replies.protocol()));
  }
  if (result.outcome == Outcome::answered) replies.encoded(result.replies);
  replies.add_work(result.work);
  co_return result.outcome;
}

// A command that another member has forwarded. It is never forwarded again.
Task<ForwardResult> Replica::execute_forwarded(ForwardedRequest request) {
  std::string text;
  Reply replies(text, request.resp_version);
  if (!request.writes) replies.allow_parts();
  if (driver_.raft().role() != raft::Role::leader) co_return ForwardResult(Outcome::not_executed);
  const bool is_long = request.writes && request.requests.size() >= sizes_.long_request_bytes;
  if (is_long) co_await env_.clock.sleep_for(Duration::zero());
  if (refuse_unknown_writes(request, known_version_, replies))
    co_return ForwardResult(Outcome::answered, std::move(text));
  if (is_long) co_await env_.clock.sleep_for(Duration::zero());
  if (driver_.raft().role() != raft::Role::leader) co_return ForwardResult(Outcome::not_executed);
  const std::optional<ForwardMark> mark = forward_mark_of(request.requests);
  if (mark && (mark->term != driver_.raft().term() ||
               data_.keyspace.data_version() == first_data_version)) {
    co_return ForwardResult(Outcome::not_executed);
  }
  Commands commands(waiting_, request.writes, request.requests, replies);
  commands.count = request.count;
  commands.deadline = TimePoint(request.deadline);
  const Outcome outcome = co_await execute_once(commands);
  ForwardResult result(outcome, std::move(text));
  result.work = replies.work();
  co_return result;
}

}  // namespace piccolo::store
