#include "client/proposer.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::replication::detail {
namespace {

// A smaller reply is not worth an entry of the log.
constexpr std::size_t large_reply_bytes = 4096;

// For a command that may have been executed, no error may say otherwise.
Result<std::string> without_denial(Result<std::string> reply) {
  if (reply || may_have_been_executed(reply.error())) return reply;
  return fail(Error::outcome_unknown);
}

}  // namespace

// Exists while a command is being submitted. If that ends with the command still open, the session
// would have to keep all later replies for it. So later commands get a new session.
class Proposer::Submission {
 public:
  Submission(Proposer& proposer, ProposalState& proposal)
      : proposer_(proposer), proposal_(proposal) {
    PICCOLO_ASSERT(!proposal.is_being_submitted,
                   "two tasks submit one `Proposal` at the same time");
    proposal.is_being_submitted = true;
  }
  ~Submission() {
    proposal_.is_being_submitted = false;
    if (!proposal_.can_be_settled && proposal_.open) proposer_.close(proposal_, 0);
    if (proposal_.open && proposal_.open->session() == proposer_.session_)
      proposer_.session_.reset();
  }
  Submission(const Submission&) = delete;
  Submission& operator=(const Submission&) = delete;

 private:
  Proposer& proposer_;
  ProposalState& proposal_;
};

void Proposer::adopt(ProposalState& proposal) {
  PICCOLO_ASSERT(!proposal.owner || proposal.owner == identity_,
                 "a `Proposal` was used with two clients");
  if (!std::exchange(proposal.owner, identity_)) proposal.request.application = application_;
}

Task<Result<void>> Proposer::open_session(TimePoint end) {
  const Result<Mutex::Lock> lock =
      co_await with_timeout(env_.clock, end - env_.clock.now(), opening_.lock());
  if (!lock && is_canceled(lock.error())) co_return failure(lock.error());
  if (!lock) co_return fail(Error::no_leader);
  if (has_session()) co_return Result<void>();
  Propose request;
  request.application = application_;
  Attempts attempts;  // a session that nobody uses does no harm
  const Result<std::string> reply = co_await router_.ask_leader(request, end, attempts);
  if (!reply) co_return failure(reply.error());
  session_ = session_from(*reply);
  if (!session_) co_return fail(Error::other_application);
  session_->era = router_.era();
  co_return Result<void>();
}

Task<Result<std::string>> Proposer::submit(std::shared_ptr<ProposalState> proposal,
                                           Duration timeout) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  adopt(*proposal);
  if (proposal->is_being_settled) co_return co_await settle(proposal, timeout);
  const Submission submission(*this, *proposal);
  while (!proposal->outcome) {
    if (!proposal->open && !has_session()) {
      const Result<void> opened = co_await open_session(end);
      if (!opened) co_return failure(opened.error());
      continue;
    }
    Attempts attempts{.is_unsure = proposal->open.has_value()};
    if (!proposal->open) proposal->open.emplace(session_);
    attempts.era = proposal->open->session()->era;
    proposal->open->label(proposal->request.command);
    Result<std::string> reply = co_await router_.ask_leader(proposal->request, end, attempts);
    if (proposal->outcome) break;
    if (reply) {
      proposal->open->session()->note_reply(proposal->open->number());
      close(*proposal, reply->size());
      if (proposal->can_be_settled) proposal->outcome = reply;
      co_return reply;
    }
    const bool has_expired = reply.error() == Error::session_expired;
    if (has_expired) env_.probes.reached("session expired");
    if (has_expired && proposal->open->session() == session_) session_.reset();
    if (attempts.is_unsure || proposal->is_being_settled)
      co_return without_denial(std::move(reply));
    if (!has_expired && may_have_been_executed(reply.error())) co_return reply;
    close(*proposal, 0);
    if (!has_expired && *attempts.era == router_.era()) co_return reply;
  }
  co_return *proposal->outcome;
}

Task<Result<std::string>> Proposer::settle(std::shared_ptr<ProposalState> proposal,
                                           Duration timeout) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  adopt(*proposal);
  proposal->is_being_settled = true;
  if (!proposal->outcome && !proposal->open) proposal->outcome = fail(Error::not_executed);
  if (proposal->outcome) co_return *proposal->outcome;
  Propose request;
  request.application = application_;
  request.command.body = settle_body;
  proposal->open->label(request.command);
  Attempts attempts{.era = proposal->open->session()->era};
  Result<std::string> reply = co_await router_.ask_leader(request, end, attempts);
  // Format 1 cannot rule a command out. But if it is sent again, there is a reply in any case.
  if (!reply && (reply.error() == Error::not_upgraded || reply.error() == Error::unknown_request))
    reply = co_await router_.ask_leader(proposal->request, end, attempts);
  if (proposal->outcome) co_return *proposal->outcome;
  if (!reply && reply.error() != Error::not_executed) co_return without_denial(std::move(reply));
  env_.probes.reached(reply ? "command settled as executed" : "command settled as not executed");
  close(*proposal, reply ? reply->size() : 0);
  proposal->outcome = reply;
  co_return reply;
}

void Proposer::close(ProposalState& proposal, std::size_t reply_bytes) {
  const std::shared_ptr<ClientSession> session = proposal.open->session();
  if (reply_bytes >= large_reply_bytes)
    session->last_large = std::max(session->last_large, proposal.open->number());
  proposal.open.reset();
  const bool has_large_reply = session->last_large >= session->released;
  if (!has_large_reply && !session->can_be_closed()) return;
  if (std::ranges::count(unreleased_, session) > 0) return;
  unreleased_.push_back(session);
  has_unreleased_.notify();
}

Task<Result<void>> Proposer::tell(std::shared_ptr<ClientSession> session, std::string_view body,
                                  Duration timeout) {
  Propose request;
  request.application = application_;
  session->released = session->first_open();
  request.command = {session->id, session->released, session->released, "", std::string(body)};
  Attempts attempts{.era = session->era};
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  const Result<std::string> reply = co_await router_.ask_leader(request, end, attempts);
  if (reply || reply.error() == Error::session_expired) co_return Result<void>();
  co_return failure(reply.error());
}

Task<Result<void>> Proposer::close_session(Duration timeout) {
  if (!has_session() || !session_->open.empty()) co_return Result<void>();
  co_return co_await tell(std::exchange(session_, nullptr), close_body, timeout);
}

// If this fails, the replies are dropped with their session.
Task<void> Proposer::release_large_replies(Duration timeout) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  while (!unreleased_.empty()) {
    const std::shared_ptr<ClientSession> session = unreleased_.back();
    unreleased_.pop_back();
    const bool can_release =
        session->last_large >= session->released && session->last_large < session->first_open();
    const std::string_view body = session->can_be_closed() ? close_body : release_body;
    if (can_release || session->can_be_closed())
      co_await tell(session, body, end - env_.clock.now());
  }
}

Task<void> Proposer::keep_releasing() {
  for (Result<void> waited; waited;) {
    if (unreleased_.empty()) waited = co_await has_unreleased_.wait();
    if (waited) waited = co_await env_.clock.sleep_for(std::chrono::milliseconds(100));
    if (waited) co_await release_large_replies(std::chrono::seconds(2));
  }
}

}  // namespace piccolo::replication::detail
