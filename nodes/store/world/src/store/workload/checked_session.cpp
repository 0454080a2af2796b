#include "store/workload/checked_session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "store/reference/expected_reply.hpp"

namespace piccolo::sim {

CheckedSession::CheckedSession(Env& env, StoreClients& clients, StoreWorkload& workload,
                               std::string name)
    : env_(env),
      clients_(clients),
      workload_(workload),
      name_(std::move(name)),
      draws_(env.random.stream(name_)),
      connection_(env),
      model_(clients.service.password) {}

Task<bool> CheckedSession::connect(std::size_t node, Duration timeout) {
  if (connection_.is_open() && node == node_) co_return true;
  connection_.close();
  node_ = node;
  model_ = SessionModel(clients_.service.password);
  opened_at_ = env_.clock.now();
  has_had_reply_ = false;
  const Result<void> opened =
      co_await connection_.open(clients_.service.nodes[node], timeout, &clients_.service.tls);
  co_return opened.has_value();
}

Task<PipelineOutcome> CheckedSession::exchange(const Pipeline* pipeline, Duration timeout) {
  progress_ = {};
  progress_.sent_at = env_.clock.now();
  progress_.sent_moment = workload_.ledger.moment();
  progress_.seen = progress_.read = workload_.ledger.commit_index();
  if (pipeline->requests().empty()) co_return progress_.outcome;
  progress_.may_use_old_version = workload_.may_use_old_version();
  for (const Pipeline::Request& each : pipeline->requests()) {
    if (each.write == nullptr) continue;
    if (workload_.data.first_header(store::newest_data_version) != 0 && connection_.is_open())
      each.write->origin = workload_.late_writes.origin_at(connection_.local_endpoint());
    // Before a reply, the node may not even know of the connection.
    if (has_had_reply_) each.write->only_in = workload_.replicas.led_by(node_);
  }
  Task<Result<void>> work = converse(pipeline);
  const Result<void> done = co_await with_timeout(env_.clock, timeout, std::move(work));
  const std::vector<Pipeline::Request>& requests = pipeline->requests();
  if (!done && done.error() == Errc::damaged_data) {
    violated("replies", requests[std::min(progress_.replies, requests.size() - 1)], "",
             "the reply is not RESP");
  }
  clients_.unknown += requests.size() - progress_.replies;
  // Bytes that arrive after the store has closed the connection reset it, and replies can be lost.
  progress_.outcome.is_complete =
      done || (model_.has_ended() && done.error() != std::errc::timed_out);
  if (!done || model_.has_ended()) connection_.close();
  co_return progress_.outcome;
}

Task<Result<void>> CheckedSession::converse(const Pipeline* pipeline) {
  const Result<void> sent = co_await send_in_parts(pipeline->bytes());
  if (!sent) co_return sent;
  for (const Pipeline::Request& request : pipeline->requests()) {
    const Result<std::string> reply = co_await connection_.next_reply();
    if (!reply) co_return failure(reply.error());
    if (is_login_overdue(*reply)) co_return failure(Errc::end_of_stream);
    has_had_reply_ = true;
    check(request, *reply);
    if (++progress_.replies == pipeline->requests().size())
      static_cast<void>(store::parse_reply(*reply, progress_.outcome.last_reply));
    progress_.reply_bytes += reply->size();
  }
  if (!model_.has_ended() && !connection_.has_unread()) co_return Result<void>();
  const Result<std::string> more = co_await connection_.next_reply();
  if (more) violated("replies", pipeline->requests().back(), *more, "this reply is one too many");
  if (!more && is_canceled(more.error())) co_return failure(more.error());
  co_return Result<void>();
}

// Some parts come so late that the store has filled the buffers with its replies meanwhile.
Task<Result<void>> CheckedSession::send_in_parts(std::string_view bytes) {
  using std::chrono::milliseconds;
  while (bytes.size() > 1 && draws_.chance(1, 5)) {
    const std::string_view part = bytes.substr(0, draws_.between(1, bytes.size() - 1));
    bytes.remove_prefix(part.size());
    Result<void> done = co_await connection_.send(part);
    const Duration pause = milliseconds(draws_.chance(1, 16) ? 150 : 1);
    if (done) done = co_await env_.clock.sleep_for(pause);
    if (!done) co_return done;
  }
  co_return co_await connection_.send(bytes);
}

bool CheckedSession::is_login_overdue(const std::string& reply) const {
  return reply.starts_with("-NOAUTH No login within ") &&
         env_.clock.now() - opened_at_ >=
             shortest_life(workload_.sim, clients_.service.login_timeout);
}

void CheckedSession::check(const Pipeline::Request& request, const std::string& reply) {
  if (!request.reply.empty()) {
    if (!reply.starts_with(request.reply))
      violated("replies", request, reply, "expected " + excerpt(request.reply));
    return;
  }
  KeyWatch* const watch = request.transaction.watch.get();
  if (request.words[0] == "WATCH") {
    watch->latest = workload_.ledger.commit_index();
    watch->has_failed = reply.starts_with('-') || (watch->earlier && watch->earlier->has_failed);
  } else if (watch != nullptr && watch->has_failed && !reply.starts_with('-')) {
    return check_after_failed_watch(request, reply);
  }
  if (take_failure(request, reply)) {
    ++progress_.outcome.failed;
    return;
  }
  ++progress_.outcome.answered;
  ++clients_.answered;
  if (request.write != nullptr) return check_write(request, reply);
  check_read(request, reply);
}

bool CheckedSession::take_failure(const Pipeline::Request& request, const std::string& reply) {
  SentWrite* const write = request.write;
  if (write != nullptr && reply.starts_with("-UNKNOWN ")) {
    ++clients_.unknown;
    return true;
  }
  const bool has_no_leader = reply.starts_with("-TRYAGAIN ");
  const bool has_no_space = write != nullptr && reply.starts_with("-DISKFULL ");
  if (!has_no_leader && !has_no_space && !is_refused_by_old_version(request, reply)) return false;
  ++clients_.refused;
  if (has_no_space) ++progress_.outcome.without_space;
  if (reply.starts_with("-OOM ")) ++progress_.outcome.over_quota;
  // The clock of the node may be 10 % too fast.
  if (has_no_leader &&
      env_.clock.now() - progress_.sent_at < clients_.service.request_timeout * 4 / 5) {
    violated("replies", request, reply, "the node has not waited for a leader");
  }
  if (write == nullptr) return true;
  write->is_refused = true;
  if (write->entry != 0 && !write->is_repeatable)
    violated("exactly_once", request, reply,
             fmt::format("but it is committed, in entry {}", write->entry));
  return true;
}

// Until then, the quota is not in the log, and the leader checks it by itself.
bool CheckedSession::is_refused_by_old_version(const Pipeline::Request& request,
                                               const std::string& reply) const {
  if (!progress_.may_use_old_version || !reply.starts_with('-')) return false;
  return reply.contains(" needs data version ") ||
         (reply.starts_with("-OOM ") && workload_.features.quota_bytes != 0 &&
          can_grow(request.words) && request.write->entry == 0);
}

bool CheckedSession::is_expected(const std::string& reply, const std::string& expected) const {
  // What the reference does not know exactly is longer in the reply: errors, and a SCAN's keys.
  const std::size_t unknown =
      expected == any_reply && workload_.features.large_values ? store::replies_bytes_min : 600;
  const bool is_long =
      progress_.reply_bytes + expected.size() + unknown >= store::replies_bytes_min;
  return reply_matches(reply, expected, is_long);
}

void CheckedSession::check_after_failed_watch(const Pipeline::Request& request,
                                              const std::string& reply) {
  ++progress_.outcome.failed;
  if (request.write != nullptr) request.write->is_refused = true;
  if (reply != resp_null_array(request.protocol))
    violated("replies", request, reply, "but its WATCH has failed");
}

void CheckedSession::check_write(const Pipeline::Request& request, const std::string& reply) {
  const SentWrite& write = *request.write;
  if (write.entry == 0) return violated("linearizable", request, reply, "but it is not committed");
  if (!is_expected(reply, write.reply)) {
    return violated("replies", request, reply,
                    fmt::format("in entry {}, its reply is {}", write.entry, excerpt(write.reply)));
  }
  const bool is_early =
      write.is_unlogged ? write.entry < progress_.seen : write.entry <= progress_.read;
  if (write.is_unlogged && workload_.ledger.confirmed_read < progress_.sent_moment) {
    return violated("linearizable", request, reply,
                    "no majority has confirmed the leader since it was sent");
  }
  if (write.order < progress_.last_write || is_early) {
    return violated("linearizable", request, reply,
                    "it has overtaken an earlier request of the pipeline");
  }
  progress_.last_write = write.order;
  progress_.seen = write.entry;
}

std::string CheckedSession::expected_after(const Pipeline::Request& request,
                                           raft::Index after) const {
  const ReferenceRead read{workload_.data, request.protocol, after};
  if (request.words[0] != "EXEC") return expect_read(read, request.words);
  return request.transaction.must_abort(workload_.data, after, false)
             ? resp_null_array(request.protocol)
             : request.transaction.expect(read);
}

void CheckedSession::check_read(const Pipeline::Request& request, const std::string& reply) {
  const ConsensusLedger& ledger = workload_.ledger;
  const bool is_aborted = request.words[0] == "EXEC" && reply == resp_null_array(request.protocol);
  const auto fits = [&](raft::Index after) {
    return is_aborted ? request.transaction.may_abort(workload_.data, after)
                      : is_expected(reply, expected_after(request, after));
  };
  raft::Index after = progress_.seen;
  while (after <= ledger.commit_index() && !fits(after)) ++after;
  if (after > ledger.commit_index()) {
    return violated(
        "linearizable", request, reply,
        fmt::format(
            "that is not the data after any of the entries {} to {}; after the first, it is {}",
            progress_.seen, ledger.commit_index(),
            excerpt(expected_after(request, progress_.seen))));
  }
  if (ledger.confirmed_read < progress_.sent_moment) {
    return violated("linearizable", request, reply,
                    "no majority has confirmed the leader since it was sent");
  }
  progress_.seen = progress_.read = after;
}

void CheckedSession::violated(const char* invariant, const Pipeline::Request& request,
                              const std::string& reply, const std::string& why) {
  std::string sent = excerpt(request.words);
  for (const CommandWords& words : request.transaction.commands) sent += ", " + excerpt(words);
  clients_.violated(invariant, fmt::format("{} sent {} to n{}, and got {}; {}", name_, sent,
                                           node_ + 1, excerpt(reply), why));
}

}  // namespace piccolo::sim
