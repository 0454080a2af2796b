// Puts a client together, and has its queries and its administrative requests.

#include "piccolo/replication/client.hpp"

#include "client/proposer.hpp"
#include "client/router.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::replication {

using detail::Administer;

class ClientBase::Impl {
 public:
  Impl(Env& env, std::string_view application, const std::vector<HostPort>& members,
       const ClientOptions& options)
      : router(env, members, options),
        proposer(env, application, router),
        env_(env),
        application_(application) {}

  Task<void> run();
  Task<Result<std::string>> read(std::string name, std::uint32_t since, std::string body,
                                 Duration timeout);
  Task<Result<std::string>> watch(std::string name, std::uint32_t since, std::string body,
                                  Duration timeout);
  Task<Result<void>> administer(Administer::Action action, std::string address, Duration timeout);
  Task<Result<Status>> status_of_leader(Duration timeout);
  Task<Result<void>> backup(std::function<void(std::string_view)> write, Duration timeout,
                            bool* is_disputed);

  detail::Router router;
  detail::Proposer proposer;

 private:
  Task<Result<std::string>> find_leader(TimePoint end);

  Env& env_;
  const std::string application_;
};

Task<void> ClientBase::Impl::run() {
  Scope tasks(env_.executor);
  const auto stop = [](detail::Router* started) { started->stop(); };
  const std::unique_ptr<detail::Router, decltype(stop)> started(&router);
  router.start(tasks);
  co_await proposer.keep_releasing();
  // A node that is being stopped has a deadline, and its group may be stopping too.
  if (tasks.exception() == nullptr && !env_.executor.is_stopping()) {
    Fiber* const fiber = co_await this_fiber();
    fiber->retract_cancel();
    // The fiber gets its cancellation back even if the client is destroyed meanwhile.
    const auto cancel = [](Fiber* canceled) {
      canceled->request_cancel();
      canceled->gives_up();
    };
    const std::unique_ptr<Fiber, decltype(cancel)> uncanceled(fiber, cancel);
    co_await proposer.release_large_replies(std::chrono::milliseconds(200));
  }
  tasks.cancel();
  co_await tasks.join();
}

Task<Result<std::string>> ClientBase::Impl::read(std::string name, std::uint32_t since,
                                                 std::string body, Duration timeout) {
  detail::Read request{application_, since, std::move(name), std::move(body)};
  detail::Attempts attempts;  // a query has no effect
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  co_return co_await router.ask_leader(request, end, attempts);
}

// A restored group may never reach the revision that a watch waits for, so its caller must know.
Task<Result<std::string>> ClientBase::Impl::watch(std::string name, std::uint32_t since,
                                                  std::string body, Duration timeout) {
  detail::Poll request{application_, since, std::move(name), std::move(body)};
  detail::Attempts attempts{.era = router.era()};
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  for (;;) {
    Result<std::string> reply = co_await router.ask_leader(request, end, attempts);
    if (reply || reply.error() != Error::too_large) co_return reply;
    detail::Read read{application_, since, request.query, request.body, {}, true};
    reply = co_await router.ask_leader(read, end, attempts);
    if (reply || reply.error() != Error::no_change || env_.clock.now() >= end) co_return reply;
  }
}

Task<Result<void>> ClientBase::Impl::administer(Administer::Action action, std::string address,
                                                Duration timeout) {
  Administer request{application_, action, std::move(address)};
  detail::Attempts attempts;
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  Result<std::string> reply;
  do {
    attempts.era = router.era();
    reply = co_await router.ask_leader(request, end, attempts);
  } while (!reply && attempts.era != router.era() && !attempts.is_unsure);
  if (reply) co_return Result<void>();
  const bool is_gone = action == Administer::Action::remove && reply.error() == Error::not_a_member;
  if (is_gone && attempts.is_under_way) co_return Result<void>();
  // Otherwise, either an attempt without an answer has removed it, or it never was a member.
  // `not_permitted` does not rule out a change either, because an earlier leader may have had other
  // `administrators`.
  const bool was_cut_off =
      reply.error() == Error::no_leader || reply.error() == Error::no_majority ||
      reply.error() == Error::other_group || reply.error() == Error::not_permitted;
  if (attempts.is_unsure && (is_gone || was_cut_off))
    co_return detail::fail(Error::outcome_unknown);
  co_return failure(reply.error());
}

Task<Result<std::string>> ClientBase::Impl::find_leader(TimePoint end) {
  Administer request{application_, Administer::Action::find_leader, {}};
  detail::Attempts attempts;
  co_return co_await router.ask_leader(request, end, attempts);
}

Task<Result<Status>> ClientBase::Impl::status_of_leader(Duration timeout) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  const Result<std::string> found = co_await find_leader(end);
  if (!found) co_return failure(found.error());
  co_return co_await router.status(router.leader(), std::max(end - env_.clock.now(), Duration(1)));
}

Task<Result<void>> ClientBase::Impl::backup(std::function<void(std::string_view)> write,
                                            Duration timeout, bool* is_disputed) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  detail::Backup request{application_};
  for (;;) {
    const Result<std::string> found = co_await find_leader(end);
    if (!found) co_return failure(found.error());
    const Result<bool> is_complete = co_await router.try_backup(&request, write, end, is_disputed);
    if (!is_complete) co_return failure(is_complete.error());
    if (*is_complete) co_return Result<void>();
    const Result<void> slept = co_await env_.clock.sleep_for(std::chrono::milliseconds(20));
    if (!slept) co_return slept;
  }
}

std::shared_ptr<detail::ProposalState> detail::new_proposal(std::string name, std::uint32_t since,
                                                            std::string body) {
  auto proposal = std::make_shared<ProposalState>();
  proposal->request.since = since;
  proposal->request.command.name = std::move(name);
  proposal->request.command.body = std::move(body);
  proposal->can_be_settled = true;
  return proposal;
}

ClientBase::ClientBase(Env& env, std::string_view application, const std::vector<HostPort>& members,
                       const ClientOptions& options)
    : impl_(std::make_unique<Impl>(env, application, members, options)),
      tasks_(env.log, "replication::Client") {}
ClientBase::~ClientBase() = default;

Task<void> ClientBase::run() { return tasks_.own(impl_->run()); }

Task<Result<void>> ClientBase::close_session(SaturatedDuration timeout) {
  return tasks_.own(impl_->proposer.close_session(timeout));
}

Task<Result<void>> ClientBase::add_member(const HostPort& address, SaturatedDuration timeout) {
  return tasks_.own(impl_->administer(Administer::Action::add, address.to_string(), timeout));
}

Task<Result<void>> ClientBase::remove_member(const HostPort& address, SaturatedDuration timeout) {
  return tasks_.own(impl_->administer(Administer::Action::remove, address.to_string(), timeout));
}

Task<Result<void>> ClientBase::transfer_leadership(const HostPort& address,
                                                   SaturatedDuration timeout) {
  return tasks_.own(impl_->administer(Administer::Action::lead, address.to_string(), timeout));
}

Task<Result<Status>> ClientBase::status(HostPort member, SaturatedDuration timeout) {
  return tasks_.own(impl_->router.status(std::move(member), timeout));
}

Task<Result<Status>> ClientBase::status_of_leader(SaturatedDuration timeout) {
  return tasks_.own(impl_->status_of_leader(timeout));
}

Task<Result<void>> ClientBase::backup(std::function<void(std::string_view)> write,
                                      SaturatedDuration timeout, bool* is_disputed) {
  return tasks_.own(impl_->backup(std::move(write), timeout, is_disputed));
}

Task<Result<std::string>> ClientBase::submit_encoded(
    std::shared_ptr<detail::ProposalState> proposal, Duration timeout) {
  return tasks_.own(impl_->proposer.submit(std::move(proposal), timeout));
}

Task<Result<std::string>> ClientBase::settle_encoded(
    std::shared_ptr<detail::ProposalState> proposal, Duration timeout) {
  return tasks_.own(impl_->proposer.settle(std::move(proposal), timeout));
}

Task<Result<std::string>> ClientBase::propose_encoded(std::string name, std::uint32_t since,
                                                      std::string body, Duration timeout) {
  auto proposal = detail::new_proposal(std::move(name), since, std::move(body));
  proposal->can_be_settled = false;
  return tasks_.own(impl_->proposer.submit(std::move(proposal), timeout));
}

Task<Result<std::string>> ClientBase::read_encoded(std::string name, std::uint32_t since,
                                                   std::string body, Duration timeout) {
  return tasks_.own(impl_->read(std::move(name), since, std::move(body), timeout));
}

Task<Result<std::string>> ClientBase::watch_encoded(std::string name, std::uint32_t since,
                                                    std::string body, Duration timeout) {
  return tasks_.own(impl_->watch(std::move(name), since, std::move(body), timeout));
}

}  // namespace piccolo::replication
