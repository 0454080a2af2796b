// Watches. A poll is a linearizable read that may wait. Whichever later state answers it was the
// latest one at some moment of the wait, so the answer is linearizable too.

#include <algorithm>
#include <exception>
#include <utility>

#include "member/replica.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/rpc/detail/decode_budget.hpp"
#include "piccolo/rpc/options.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {
namespace {

// Requests take memory of the RPC server until they are answered, and commands need some of it too.
constexpr std::size_t watch_bytes_max = std::size_t{32} << 20U;
// A waiting watch also keeps its decoded query, in which one encoded byte can become a whole
// struct. A single request may decode to the same amount, so any valid watch fits by itself.
constexpr std::size_t decoded_watch_bytes_max = rpc::Options().memory_bytes_max;
// Polls bypass the server's limit on the memory of replies, and thousands can end at once. So the
// client must ask for a larger reply with a `Read`.
constexpr std::size_t polled_reply_bytes_max = 2048;

}  // namespace

Task<Result<Answer>> Replica::poll(const Poll& request) {
  const Duration wait = std::clamp<Duration>(request.wait, Duration(0), std::chrono::hours(1));
  const TimePoint end = saturating_add(env_.clock.now(), wait);
  std::optional<Answer> refusal = refusal_as_leader(request.application, request.sender);
  std::uint32_t since = request.since;
  if (!refusal) refusal = refusal_of(request.query, true, since, request.body);
  if (refusal) co_return *std::move(refusal);
  const std::size_t query = type_->find(request.query, true).value();
  if (!type_->requests[query].is_watch)
    co_return Answer(Answer::Kind::refused, Error::unknown_request);
  const bool is_current = co_await catch_up();
  if (!is_current || is_busy_ || machine() == nullptr || !driver_.is_leader()) co_return redirect();
  if (request.since > versions_.data)
    co_return Answer(Answer::Kind::try_again, Error::not_upgraded);

  std::function<bool()> condition;
  std::size_t decoded_bytes = 0;
  {
    // The budget only measures, because `refusal_of` has decoded the query within the same limit.
    rpc::detail::DecodeBudget budget(rpc::Options(), request.body.size());
    condition = machine()->condition_of(query, request.body);
    if (!watches_.contains(query, request.body)) decoded_bytes = budget.used();
  }
  if (condition()) co_return unless_large(answer_query(query, request.body));
  if (watches_.size() >= options_.watches_max ||
      watches_.bytes() + request.body.size() > watch_bytes_max ||
      watches_.decoded_bytes() + decoded_bytes > decoded_watch_bytes_max) {
    env_.log.log(too_many_watches_.count(env_.clock.now()),
                 "{} watches with {} encoded and {} decoded bytes are waiting, so further ones "
                 "must try again; see `watches_max` (--watches-max)",
                 watches_.size(), watches_.bytes(), watches_.decoded_bytes());
    co_return Answer(Answer::Kind::try_again, Error::overloaded);
  }
  const Watches::Ticket ticket(watches_, query, request.body, std::move(condition), decoded_bytes);
  if (!std::exchange(is_serving_watches_, true)) driver_.spawn(serve_watches());
  const Result<void> waited =
      co_await with_timeout(env_.clock, end - env_.clock.now(), ticket.shared().answered.wait());
  if (ticket.shared().answer) co_return *ticket.shared().answer;
  if (!waited && is_canceled(waited.error())) co_return failure(waited.error());
  // The next pass may not have come yet.
  if (!is_busy_ && machine() != nullptr && ticket.shared().condition())
    co_return unless_large(answer_query(query, request.body));
  Answer unchanged = answer_with({});
  unchanged.kind = Answer::Kind::try_again;
  unchanged.error = Error::no_change;
  co_return unchanged;
}

// Nothing says which watches a command concerns, so each pass asks all of them. The pause after it
// leaves most of the time to commands, however many watches there are.
Task<void> Replica::serve_watches() {
  constexpr int pause_in_passes = 20;
  std::optional<std::uint64_t> seen;
  for (Result<void> waited; waited && !watches_.empty();) {
    if (is_busy_ || machine() == nullptr || seen == state_->changes()) {
      waited = co_await state_changed_.wait();
      continue;
    }
    seen = state_->changes();
    const TimePoint began = env_.clock.now();
    calls_.begins("can_answer", {});
    watches_.answer([this](const Watches::Shared& watch) { return answer_if_possible(watch); });
    calls_.ends();
    calls_.end_turn();
    Duration pause = (env_.clock.now() - began) * pause_in_passes;
    if (env_.probes.buggify("many watches")) pause = options_.heartbeat;
    if (pause > std::chrono::microseconds(100))
      waited = co_await env_.clock.sleep_for(std::min<Duration>(pause, std::chrono::seconds(5)));
  }
  is_serving_watches_ = false;
}

// As for any query, an exception only fails the request.
std::optional<Answer> Replica::answer_if_possible(const Watches::Shared& watch) {
  try {
    if (!watch.condition()) return std::nullopt;
    env_.probes.reached("watch woken");
    return unless_large(
        answer_with(machine()->query(watch.request, watch.body, state_->context()).value()));
  } catch (...) {
    handle_failure(env_.failures, std::current_exception());
    return Answer(Answer::Kind::refused, Error::handler_failed);
  }
}

Answer Replica::unless_large(Answer answer) const {
  if (answer.reply.size() <= polled_reply_bytes_max &&
      !env_.probes.buggify("large reply of a watch"))
    return answer;
  Answer refusal(Answer::Kind::refused, Error::too_large);
  refusal.group = answer.group;
  return refusal;
}

void Replica::redirect_watches() {
  if (watches_.empty()) return;
  const Answer answer = redirect();
  watches_.answer([&answer](const Watches::Shared&) { return std::optional(answer); });
}

}  // namespace piccolo::replication::detail
