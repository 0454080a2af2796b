#include "piccolo/core/detail/look_up.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::detail {
namespace {

// With its defaults, glibc gives up after at most 30 s for each search domain. This limit is only
// for a resolver that never answers.
constexpr Duration lookup_time_max = std::chrono::minutes(5);
constexpr Duration repeat_interval_min = std::chrono::milliseconds(10);

// Repeats a question while a fiber waits for its first lookup, and cancels that lookup if a repeat
// gets an answer. Nearly all lookups end in time, so until then this is only a timer.
class RepeatedLookups final : private Timer {
 public:
  RepeatedLookups(Env& env, Fiber& waiting, const Network::Resolve& question, Duration interval)
      : env_(env), waiting_(waiting), question_(question), interval_(interval) {
    env_.clock.arm(*this, saturating_add(env_.clock.now(), interval_));
  }
  ~RepeatedLookups() {
    if (!scope_) env_.clock.disarm(*this);
    if (answer_) waiting_.retract_cancel();
  }
  RepeatedLookups(const RepeatedLookups&) = delete;
  RepeatedLookups& operator=(const RepeatedLookups&) = delete;

  bool has_begun() const noexcept { return scope_.has_value(); }
  // Takes the result of the first lookup, and returns the one that counts.
  Task<Answer> end(Answer first) {
    scope_->cancel();
    co_await scope_->join();
    if (first || !answer_) co_return first;
    co_return *answer_;
  }

 private:
  void fire() noexcept override {
    scope_.emplace(env_.executor);
    try {
      scope_->spawn(repeat());
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the first lookup goes on
    }
  }

  Task<void> repeat() {
    Network::Resolve again = question_;
    again.is_repeat = true;
    for (;;) {
      const TimePoint next = saturating_add(env_.clock.now(), interval_);
      Answer found = co_await with_timeout(env_.clock, interval_, again);
      if (found || found.error() == Errc::host_not_found) {
        answer_ = std::move(found);
        co_return waiting_.request_cancel();
      }
      const Result<void> slept = co_await env_.clock.sleep_until(next);
      if (!slept) co_return;
    }
  }

  Env& env_;
  Fiber& waiting_;
  const Network::Resolve& question_;
  const Duration interval_;
  std::optional<Answer> answer_;  // of a repeat
  std::optional<Scope> scope_;    // once the timer has fired
};

Task<Answer> ask_until_answered(Env& env, Network::Resolve question, Duration timeout) {
  Fiber* const fiber = co_await this_fiber();
  RepeatedLookups repeats(env, *fiber, question, std::max(timeout, repeat_interval_min));
  Answer first = co_await with_timeout(env.clock, std::max(timeout, lookup_time_max), question);
  if (!repeats.has_begun()) co_return first;
  co_return co_await repeats.end(std::move(first));
}

}  // namespace

Task<Answer> look_up(Env& env, const HostPort& name, const TimingConfig& timing) {
  return ask_until_answered(env, env.network.resolve(name), timing.connect_timeout);
}

Task<std::optional<std::vector<Endpoint>>> look_up_family(Env& env, HostPort name,
                                                          const TimingConfig& timing,
                                                          Address::Family family) {
  const Network::Resolve question = env.network.resolve_family(name.host, name.port, family);
  Answer found = co_await ask_until_answered(env, question, timing.connect_timeout);
  // The name server may be denying the whole name for a moment, which says nothing about a family.
  if (!found && found.error() == Errc::host_not_found) {
    found = co_await look_up(env, name, timing);
  }
  if (!found) co_return std::nullopt;
  std::erase_if(*found, [family](const Endpoint& each) {
    return each.address.canonical().family() != family;
  });
  co_return *std::move(found);
}

}  // namespace piccolo::detail
