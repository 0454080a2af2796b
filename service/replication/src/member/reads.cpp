// Linearizable reads, which write nothing. A deposed leader could answer with an old state, so the
// leader first asks a majority whether it still leads. One such round serves all reads that wait.

#include <utility>

#include "member/replica.hpp"
#include "piccolo/core/assert.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {

Task<bool> Replica::catch_up() {
  // A round that has begun may have been confirmed before this read arrived.
  if (!arrived_) {
    arrived_ = std::make_shared<Round>();
    if (!confirming_) driver_.post(raft::Read());
  }
  const std::shared_ptr<Round> round = arrived_;
  Result<void> waited;
  while (waited && !round->index) waited = co_await round->confirmed.wait();
  if (!waited || *round->index == 0) co_return false;
  const consensus::Progress& progress = driver_.progress();
  while (waited && !has_stopped_ &&
         (is_busy_ || progress.is_loading || progress.applied < *round->index))
    waited = co_await state_changed_.wait();
  co_return waited && !has_stopped_;
}

bool Replica::take_reads() {
  if (confirming_ || !arrived_) return false;
  confirming_ = std::exchange(arrived_, nullptr);
  return true;
}

void Replica::reads_confirmed(raft::Index index) {
  PICCOLO_ASSERT(confirming_ != nullptr, "each confirmation belongs to a round");
  confirming_->index = index;
  std::exchange(confirming_, nullptr)->confirmed.notify();
  if (arrived_) driver_.post(raft::Read());
}

Task<Result<Answer>> Replica::read(const Read& request) {
  std::optional<Answer> refusal = refusal_as_leader(request.application, request.sender);
  std::uint32_t since = request.since;
  if (!refusal) refusal = refusal_of(request.query, true, since, request.body);
  if (refusal) co_return *std::move(refusal);
  const bool is_current = co_await catch_up();
  if (!is_current) co_return redirect();
  // Other tasks can have run since `catch_up` returned.
  if (is_busy_ || machine() == nullptr) co_return redirect();
  if (request.since > versions_.data)
    co_return Answer(Answer::Kind::try_again, Error::not_upgraded);
  const std::size_t query = type_->find(request.query, true).value();
  if (request.is_watch && type_->requests[query].is_watch &&
      !machine()->condition_of(query, request.body)())
    co_return Answer(Answer::Kind::refused, Error::no_change);
  co_return answer_query(query, request.body);
}

Answer Replica::answer_query(std::size_t query, std::string_view body) {
  std::string reply;
  {
    const ObservedCall call(&calls_, "query", type_->requests[query].name);
    reply = machine()->query(query, body, state_->context()).value();
  }
  calls_.end_turn();
  return answer_with(std::move(reply));
}

}  // namespace piccolo::replication::detail
