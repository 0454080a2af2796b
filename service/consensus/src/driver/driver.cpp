// The start and the end of a member.

#include "piccolo/consensus/detail/driver.hpp"

#include <fmt/format.h>

#include <utility>

#include "driver/repair.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::consensus {
namespace {

// Limited by what the other members may send without an answer (`raft::Limits`).
constexpr std::size_t events_max = std::size_t{1} << 20U;

Task<ForwardResult> answer_with(std::int64_t number) {
  co_return ForwardResult(ForwardResult::Outcome::answered, fmt::format(":{}\r\n", number));
}

}  // namespace

Driver::Driver(Env& env, Settings settings, const Sizes& sizes, Machine& machine,
               MemberObserver* observer)
    : env_(env),
      settings_(std::move(settings)),
      sizes_(sizes),
      machine_(machine),
      observer_(observer),
      files_(env, settings_.log_bytes, settings_.application),
      timers_(env.clock, settings_, env.random.stream("store.election"),
              [this](raft::Event event) { timer_expired(std::move(event)); }),
      events_(events_max) {}

Task<Result<void>> Driver::open(LinkSecurity security) {
  Result<raft::Stored> stored = co_await files_.open();
  if (!stored) {
    env_.log.error("{}", files_.problem());
    co_return failure(stored.error());
  }
  if (files_.data_version() > settings_.version) {
    env_.log.error("The files have data version {}. Upgrade this member", files_.data_version());
    co_return failure(Errc::unknown_version);
  }
  if (files_.format() > settings_.format) {
    env_.log.error("The files have format {}. Upgrade this member", files_.format());
    co_return failure(Errc::unknown_version);
  }
  durable_vote_ = stored->vote;
  raft_.emplace(files_.id(), std::move(*stored), sizes_.consensus);
  if (observer_ != nullptr) observer_->opened(*raft_, files_);
  const Result<void> understood = check_entries_after(raft_->commit_index());
  if (!understood) co_return understood;
  Hello hello;
  hello.cluster = files_.cluster();
  hello.server = raft_->self();
  hello.client_address = settings_.client_address;
  hello.instance = env_.random.stream("store.instance").next() | 1U;
  hello.data_version = settings_.version;
  hello.health.used_version = files_.data_version();
  hello.format = settings_.format;
  hello.health.used_format = files_.format();
  hello.health.is_copy = files_.standing().is_copy;
  hello.health.is_outvoted = files_.standing().is_outvoted;
  hello.health.quota_bytes = settings_.quota_bytes;
  hello.health.is_behind = true;
  hello.announced = settings_.announced;
  hello.request_bytes = settings_.request_bytes;
  LinkOptions options = sizes_.links;
  options.security = std::move(security);
  options.application = settings_.application;
  options.terms = settings_.terms;
  options.progress_interval = settings_.heartbeat;
  links_ = std::make_unique<Links>(env_, static_cast<LinkHandler&>(*this), hello, options);
  const Parts parts{env_,    settings_, observer_, files_,   *raft_,
                    *links_, *this,     sizes_,    machine_, progress_};
  membership_ = std::make_unique<Membership>(parts, hello);
  transfer_ = std::make_unique<SnapshotTransfer>(parts, *membership_);
  abilities_ = std::make_unique<Abilities>(parts);
  digests_ = std::make_unique<DigestCheck>(parts, *membership_);
  event_log_ = std::make_unique<EventLog>(env_, *raft_, *membership_);
  snapshots_ = std::make_unique<Snapshots>(parts, *transfer_);
  health_ = std::make_unique<Health>(parts, hello.health, *membership_, *abilities_, *digests_,
                                     *snapshots_);
  steady_time_ = std::make_unique<SteadyClock>(parts);
  machine_.opened();
  membership_->use_configuration();
  abilities_->review();
  co_return Result<void>();
}

Task<void> Driver::run(Listener members) {
  const Result<void> outcome = co_await take_part(std::move(members));
  ended_.try_send(outcome);
}

Task<Result<void>> Driver::take_part(Listener members) {
  Scope tasks(env_.executor);
  tasks_ = &tasks;
  progress_.is_loading = true;
  tasks.spawn(load_data());
  tasks.spawn(watch_log());
  tasks.spawn(files_.mark_log_end());
  if (files_.is_repairing()) tasks.spawn(watch_repair(env_, &files_, &*raft_, &settings_));
  tasks.spawn(step_forever());
  tasks.spawn(links_->run(std::move(members)));
  timers_.restart();
  membership_->explain_start();
  co_await tasks.join();
  tasks_ = nullptr;
  machine_.stopped();
  co_return outcome_;
}

Task<Result<void>> Driver::wait_for_end(const Scope* tasks) {
  const auto outcome = co_await ended_.receive();
  if (outcome) co_return *outcome;
  if (tasks->exception() != nullptr) co_return failure(outcome.error());
  // The tasks go on until another member leads.
  Fiber* const fiber = co_await this_fiber();
  fiber->retract_cancel();
  // The fiber gets its cancellation back even if the member is destroyed meanwhile.
  const auto cancel = [](Fiber* canceled) {
    canceled->request_cancel();
    canceled->gives_up();
  };
  const std::unique_ptr<Fiber, decltype(cancel)> uncanceled(fiber, cancel);
  co_await hand_over();
  co_return failure(outcome.error());
}

void Driver::check(const Result<void>& done) {
  if (done || !outcome_ || is_canceled(done.error())) return;
  outcome_ = done;
  if (tasks_ != nullptr) tasks_->cancel();
}

Task<ForwardResult> Driver::execute(raft::ServerId, ForwardedRequest request) {
  if (request.requests == clock_request)
    return answer_with(env_.clock.now().time_since_epoch().count());
  if (request.requests == empty_request) return answer_with(membership_->says_empty() ? 1 : 0);
  return machine_.execute_forwarded(std::move(request));
}

}  // namespace piccolo::consensus
