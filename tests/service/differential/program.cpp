#include "program.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "subjects.hpp"

namespace piccolo::differential {
namespace {

using namespace std::chrono_literals;

// What the caller of an expression learns.
struct Got {
  const Expression* leaf = nullptr;
  Held held = nullptr;
};
// The leaves of an expression that have really succeeded.
using Successes = std::vector<const Expression*>;

bool is_withdrawable(const Expression& leaf) {
  if (leaf.subject == Subject::connections) return leaf.form == Form::take;
  if (leaf.subject == Subject::bridge) return leaf.form == Form::give;
  return leaf.subject <= Subject::semaphore;
}

// Whether the expression promises that at most one of its withdrawable leaves takes effect, and
// that the caller learns of it. That needs parts that are single calls too. A race cannot look into
// a scope.
bool is_single_call(const Expression& expression, bool is_racer = false, bool is_outermost = true) {
  const Form form = expression.form;
  if (form == Form::sequence || (form == Form::canceled && !is_outermost)) return false;
  if (form == Form::joined && is_racer) return false;
  return std::ranges::all_of(expression.parts, [&](const Expression& part) {
    return is_single_call(part, is_racer || form == Form::race, false);
  });
}

class Run {
 public:
  Run(Env& env, std::uint64_t seed, Findings& findings)
      : env_(env), draws_(mix64(seed)), findings_(findings), subjects_(env, draws_) {}

  Task<void> run(const Plan& plan, bool blocks) {
    co_await subjects_.open(plan);
    Scope scope(env_.executor);
    for (const std::vector<Expression>& each : plan.tasks) scope.spawn(run_task(each));
    scope.spawn(keep_busy(blocks && draws_.chance(2, 3)));
    co_await env_.clock.sleep_for(draws_.between(0us, 4000us));
    scope.cancel();
    co_await scope.join();
    const std::vector<std::string> losses = co_await subjects_.close(plan);
    findings_.bugs.insert(losses.begin(), losses.end());
    findings_.has_ended = true;
  }

 private:
  Task<void> run_task(const std::vector<Expression>& expressions) {
    for (const Expression& each : expressions) {
      Successes successes;
      const Result<Got> got = co_await checked(each, successes);
      if (!got && is_canceled(got.error())) co_return;
      if (got && got->held) co_await env_.clock.sleep_for(subjects_.some_time());
    }
  }

  // Works in slices, between which the other tasks can run.
  Task<void> keep_busy(bool blocks) {
    const int slices = pick(std::array{0, 3, 70}, Draws(draws_.next()));
    for (;;) {
      const Result<void> slept = co_await env_.clock.sleep_for(draws_.between(0us, 1000us));
      if (!slept) co_return;
      is_midway_ = true;
      const TimePoint end = env_.clock.now() + draws_.between(0us, 1500us);
      while (blocks && env_.clock.now() < end) {
      }
      for (int slice = 0; slice < slices; ++slice) co_await yield();
      is_midway_ = false;
    }
  }

  Task<Result<Got>> checked(const Expression& expression, Successes& all) {
    const Fiber* const fiber = co_await this_fiber();
    Successes own;
    Task<Result<Got>> task =
        expression.parts.empty() ? run_leaf(expression, own) : combine(expression, own);
    Result<Got> got = co_await std::move(task);
    const std::string name = name_of(expression);
    if (!got && is_canceled(got.error()) && !fiber->cancel_requested())
      findings_.bugs.insert(name + " gives operation_canceled to a task that is not canceled");
    for (const Expression* const leaf : own) {
      if (is_single_call(expression) && is_withdrawable(*leaf) && (!got || got->leaf != leaf))
        findings_.bugs.insert(name + " hides the effect of " + name_of(*leaf));
      all.push_back(leaf);
    }
    co_return got;
  }

  Task<Result<Got>> run_leaf(const Expression& leaf, Successes& successes) {
    const std::string name = name_of(leaf);
    // A socket or a file allows only one operation of each kind at a time.
    const bool is_exclusive = (leaf.subject >= Subject::bytes && leaf.subject <= Subject::bridge) ||
                              leaf.subject == Subject::file;
    if (is_exclusive && !pending_.insert(name).second)
      co_return failure(std::errc::device_or_resource_busy);
    const Fiber* const fiber = co_await this_fiber();
    Result<Held> held = co_await subjects_.call(leaf.form, leaf.subject);
    pending_.erase(name);
    const std::string fact = name + ": " + (held ? "ok" : error_name(held.error()));
    findings_.facts.insert(fact);
    if (fiber->cancel_requested()) findings_.facts.insert(fact + ", in a canceled task");
    if (is_midway_) findings_.facts.insert(fact + ", while another task is midway");
    if (!held) co_return failure(held.error());
    successes.push_back(&leaf);
    co_return Got{&leaf, std::move(*held)};
  }

  Task<std::optional<Got>> without_result(const Expression& expression, Successes& successes) {
    const Result<Got> got = co_await checked(expression, successes);
    co_return got ? std::optional(*got) : std::nullopt;
  }

  Task<void> store(const Expression& expression, Successes& successes, Result<Got>& into) {
    into = co_await checked(expression, successes);
  }

  Task<Result<Got>> in_scope(const Expression& expression, Successes& successes) {
    Result<Got> got;
    Scope scope(env_.executor);
    scope.spawn(store(expression.parts[0], successes, got));
    if (expression.form == Form::canceled) {
      co_await env_.clock.sleep_for(subjects_.some_time());
      scope.cancel();
    }
    co_await scope.join();
    if (!got && is_canceled(got.error()) && expression.form == Form::canceled)
      co_return failure(std::errc::interrupted);
    co_return got;
  }

  Task<Result<Got>> combine(const Expression& expression, Successes& successes) {
    const Form form = expression.form;
    const Expression& first = expression.parts.front();
    const Expression& last = expression.parts.back();
    const Duration time = subjects_.some_time();
    if (form == Form::timeout)
      co_return co_await with_timeout(env_.clock, time, checked(first, successes));
    if (form == Form::grace)
      co_return co_await with_grace(env_.clock, time, checked(first, successes));
    if (form == Form::joined || form == Form::canceled)
      co_return co_await in_scope(expression, successes);
    if (form == Form::race) {
      const std::variant<Result<Got>, Result<Got>> won =
          co_await race(env_.executor, checked(first, successes), checked(last, successes));
      co_return won.index() == 0 ? std::get<0>(won) : std::get<1>(won);
    }
    if (form == Form::sequence) {
      co_await checked(first, successes);
      co_return co_await checked(last, successes);
    }
    Task<Result<std::optional<Got>>> plain =
        form == Form::plain_timeout
            ? with_timeout(env_.clock, time, without_result(first, successes))
            : with_grace(env_.clock, time, without_result(first, successes));
    const Result<std::optional<Got>> got = co_await std::move(plain);
    if (!got) co_return failure(got.error());
    if (!*got) co_return failure(std::errc::io_error);
    co_return **got;
  }

  Env& env_;
  Draws draws_;
  Findings& findings_;
  Subjects subjects_;
  std::set<std::string> pending_;
  bool is_midway_ = false;
};

}  // namespace

Task<void> run_plan(Env& env, const Plan& plan, std::uint64_t seed, bool blocks,
                    Findings& findings) {
  Run run(env, seed, findings);
  co_await run.run(plan, blocks);
}

}  // namespace piccolo::differential
