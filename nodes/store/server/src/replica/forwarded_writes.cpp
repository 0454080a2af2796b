#include "replica/forwarded_writes.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "protocol/forward_mark.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

// A value can have the bytes of a mark.
bool begins_request(std::string_view requests, std::size_t offset) {
  std::string_view before = requests.substr(0, offset);
  for (RequestParser request; !before.empty();) {
    if (!take_request(before, request)) return false;
  }
  return true;
}

std::string_view first_requests(std::string_view requests, std::size_t count) {
  std::string_view rest = requests;
  for (RequestParser request; count > 0 && take_request(rest, request);) --count;
  return requests.substr(0, requests.size() - rest.size());
}

}  // namespace

// The numbers begin with the time, so they also differ from those of an earlier `run_store` in the
// same process.
ForwardedWrites::ForwardedWrites(const ReplicaParts& parts, std::uint64_t origin)
    : env_(parts.env),
      config_(parts.config.store),
      raft_(parts.driver.raft()),
      links_(parts.driver.links()),
      origin_(origin),
      next_number_(static_cast<std::uint64_t>(env_.clock.now().time_since_epoch().count())) {
  append_forward_mark(own_marks_, {origin, 0, 0});
  own_marks_.resize(forward_origin_bytes);
}

void ForwardedWrites::Write::finish(std::optional<ForwardResult> what) {
  is_followed = false;
  in.erase(number);
  result = std::move(what);
  finished.notify();
}

// Short, because a member that closes or stops waits for it. It grows for large writes and with
// each attempt, so that they also arrive on a slow link.
Duration ForwardedWrites::lifetime_of(const Commands& commands) const noexcept {
  const Duration transfer = std::chrono::microseconds(commands.requests.size());
  const Duration waited = env_.clock.now() - commands.since;
  return std::min(config_.leader_timeout + transfer + waited, config_.request_timeout);
}

Task<ForwardResult> ForwardedWrites::forward(raft::ServerId leader, const Commands& commands,
                                             bool marks) {
  const TimePoint end = saturating_add(env_.clock.now(), config_.request_timeout);
  Write write(writes_, next_number_++);
  write.term = raft_.term();
  write.count = commands.count;
  write.protocol = commands.replies->protocol();
  std::string marked;
  if (marks) {
    marked.reserve(forward_mark_bytes + commands.requests.size());
    append_forward_mark(marked, {origin_, write.number, write.term});
    marked += commands.requests;
  } else {
    write.finish(std::nullopt);
  }
  const std::string_view sent = marks ? marked : commands.requests;
  ForwardResult answer = co_await links_.forward_writes(
      leader, sent, static_cast<std::uint32_t>(write.count),
      static_cast<std::uint8_t>(write.protocol), lifetime_of(commands));
  if (answer.outcome != ForwardResult::Outcome::unknown) co_return answer;
  if (write.is_followed)
    co_await with_timeout(env_.clock, end - env_.clock.now(), write.finished.wait());
  co_await with_grace(env_.clock, Duration::max(),
                      wait_while_open(&write, TimePoint(answer.open_until)));
  if (!write.result) co_return answer;
  if (write.result->outcome == ForwardResult::Outcome::answered)
    env_.probes.reached("lost reply rebuilt");
  co_return *std::move(write.result);
}

Task<void> ForwardedWrites::wait_while_open(Write* write, TimePoint open_until) {
  const piccolo::Executor::Draining draining(env_.executor);
  while (!write->result && env_.clock.now() < open_until)
    co_await with_timeout(env_.clock, open_until - env_.clock.now(), write->finished.wait());
}

void ForwardedWrites::reached(raft::Term term) {
  while (!writes_.empty() && writes_.begin()->second->term < term) {
    writes_.begin()->second->finish(ForwardResult(ForwardResult::Outcome::not_executed));
  }
}

// The leader has usually answered before. So the entry is searched, which is faster than parsing
// it.
bool ForwardedWrites::execute(std::string_view entry, Keyspace& keyspace, ReplyBudget& budget) {
  std::size_t executed = 0;
  for (std::size_t at = 0; !writes_.empty();) {
    at = entry.find(own_marks_, at);
    if (at == std::string_view::npos) break;
    const std::optional<ForwardMark> mark = forward_mark_of(entry.substr(at));
    const auto found = mark ? writes_.find(mark->number) : writes_.end();
    if (found == writes_.end() || !begins_request(entry.substr(executed), at - executed)) {
      ++at;
      continue;
    }
    at += forward_mark_bytes;
    const std::string_view requests = first_requests(entry.substr(at), found->second->count);
    std::string text;
    Reply replies(text, found->second->protocol);
    keyspace.execute(entry.substr(executed, at - executed));
    budget.execute(keyspace, requests, replies);
    executed = at += requests.size();
    // If all were put off, the leader may log them again, with this mark and in this term.
    if (text.starts_with(put_off_mark)) continue;
    const auto write = writes_.find(mark->number);  // it can have ended during a pause
    if (write != writes_.end())
      write->second->finish(ForwardResult(ForwardResult::Outcome::answered, std::move(text)));
  }
  if (executed > 0) keyspace.execute(entry.substr(executed));
  return executed > 0;
}

void ForwardedWrites::skip() {
  while (!writes_.empty()) writes_.begin()->second->finish(std::nullopt);
}

}  // namespace piccolo::store
