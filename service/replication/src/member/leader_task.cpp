// Runs the user's leader task during each term that this member leads.

#include <exception>
#include <optional>
#include <utility>

#include "client_session.hpp"
#include "member/replica.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/semaphore.hpp"
#include "piccolo/replication/leader.hpp"

namespace piccolo::replication::detail {

class Replica::Tenure final : public Leadership {
 public:
  explicit Tenure(Replica& replica)
      : replica_(replica), state_(replica.state_), term_(replica.driver_.raft().term()) {}

  bool lasts() const {
    return replica_.may_run_leader_task() && replica_.driver_.raft().term() == term_;
  }
  Task<void> run();

  const AnyMachine& machine() const noexcept override { return state_->machine(); }
  Context context() const noexcept override { return state_->context(); }
  // Terms repeat after a restore, but the base then jumps far beyond them.
  std::uint64_t fence() const noexcept override { return state_->fence_base() + term_; }
  Task<Result<void>> wait_until(std::function<bool()> condition) override;
  Task<Result<std::string>> propose(std::string name, std::uint32_t since,
                                    std::string body) override;

 private:
  Task<Result<void>> until_canceled();
  Task<Result<std::string>> log(const Propose& request, std::shared_ptr<ClientSession> session);
  Task<Result<void>> open_session();

  Replica& replica_;
  // A snapshot of the next leader can replace the replica's state before the task has ended.
  const std::shared_ptr<const State> state_;
  const raft::Term term_;
  std::shared_ptr<ClientSession> session_;
  Mutex opening_;
};

Task<void> Replica::Tenure::run() {
  Env& env = replica_.env_;
  env.probes.reached("leader task started");
  for (Result<void> slept; slept;) {
    try {
      Task<void> task = replica_.type_->leader_task(env, *this);
      co_await std::move(task);
      const Fiber* const fiber = co_await this_fiber();
      if (lasts() && !fiber->cancel_requested())
        env.log.info("The leader task has returned, and only runs again after the next election");
      co_return;
    } catch (...) {
      handle_failure(env.failures, std::current_exception());
    }
    slept = co_await env.clock.sleep_for(replica_.options_.leader_timeout);
    if (slept) env.log.warn("Starting the leader task again, after its exception");
  }
}

// The tenure has ended, so the cancellation is about to come.
Task<Result<void>> Replica::Tenure::until_canceled() {
  Changes never;
  co_return co_await never.wait();
}

Task<Result<void>> Replica::Tenure::wait_until(std::function<bool()> condition) {
  const Fiber* const fiber = co_await this_fiber();
  for (std::optional<std::uint64_t> seen; lasts() && !fiber->cancel_requested();) {
    if (!replica_.is_busy_ && std::exchange(seen, state_->changes()) != state_->changes() &&
        condition())
      co_return Result<void>();
    co_await replica_.state_changed_.wait();
  }
  co_return co_await until_canceled();
}

// Even a refusal takes a while, so that a task that tries again cannot hold up the event loop.
// `session` is null for the request that opens one.
Task<Result<std::string>> Replica::Tenure::log(const Propose& request,
                                               std::shared_ptr<ClientSession> session) {
  const Fiber* const fiber = co_await this_fiber();
  while (lasts() && !fiber->cancel_requested()) {
    Propose attempt = request;
    // Only attempts that were not logged are repeated, so each can have a number of its own. A
    // command that stayed open between its attempts would make the group keep all later replies.
    std::optional<OpenCommand> open;
    if (session) open.emplace(session).label(attempt.command);
    Result<Answer> answer = co_await replica_.propose(attempt);
    open.reset();
    if (!answer) co_return failure(answer.error());
    if (answer->kind == Answer::Kind::done) co_return std::move(answer->reply);
    if (answer->kind == Answer::Kind::unsure) break;
    const Result<void> slept = co_await replica_.env_.clock.sleep_for(replica_.options_.heartbeat);
    if (!slept) co_return failure(slept.error());
    if (answer->kind == Answer::Kind::refused) co_return failure(make_error_code(answer->error));
  }
  const Result<void> ended = co_await until_canceled();
  co_return failure(ended.error());
}

Task<Result<void>> Replica::Tenure::open_session() {
  const Result<Mutex::Lock> lock = co_await opening_.lock();
  if (!lock) co_return failure(lock.error());
  if (session_) co_return Result<void>();
  Propose request;
  request.application = replica_.type_->name;
  const Result<std::string> reply = co_await log(request, nullptr);
  if (!reply) co_return failure(reply.error());
  session_ = session_from(*reply);
  co_return Result<void>();
}

// A command is logged only once, so `session_expired` means that it was not executed.
Task<Result<std::string>> Replica::Tenure::propose(std::string name, std::uint32_t since,
                                                   std::string body) {
  const Propose request{
      std::string(replica_.type_->name), since, {0, 0, 0, std::move(name), std::move(body)}};
  for (;;) {
    while (!session_) {
      const Result<void> opened = co_await open_session();
      if (!opened) co_return failure(opened.error());
    }
    const std::shared_ptr<ClientSession> session = session_;
    Result<std::string> reply = co_await log(request, session);
    if (reply || reply.error() != Error::session_expired) co_return reply;
    if (session_ == session) session_.reset();
  }
}

// Its own first entry is applied, and so are all that earlier leaders have committed. A sole
// voter is the leader while it still writes its vote, and only learns of that entry afterwards.
bool Replica::may_run_leader_task() const {
  return driver_.is_leader() && own_term_ == driver_.raft().term() && machine() != nullptr &&
         !driver_.digests().is_outvoted() && driver_.progress().applied >= own_first_;
}

// It waits for the end of one task before it starts the next, and starts at most one in each term.
Task<void> Replica::run_leader_tasks() {
  Result<void> waited;
  for (raft::Term last = 0; waited;) {
    if (!may_run_leader_task() || is_busy_ || driver_.raft().term() == last) {
      waited = co_await state_changed_.wait();
      continue;
    }
    last = driver_.raft().term();
    Tenure tenure(*this);
    Scope task(env_.executor);
    task.spawn(tenure.run());
    while (waited && tenure.lasts()) waited = co_await state_changed_.wait();
    task.cancel();
    co_await task.join();
  }
}

}  // namespace piccolo::replication::detail
