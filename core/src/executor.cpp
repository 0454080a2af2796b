#include "piccolo/core/executor.hpp"

#include <fmt/format.h>

#include <vector>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {

// The keys with pct, lowest first: fibers by the priority of their id; fibers that were lowered, by
// level; fibers that became ready after the starvation limit, in that order.
constexpr std::uint64_t lowered = std::uint64_t{1} << 62U;
constexpr std::uint64_t late = std::uint64_t{2} << 62U;

}  // namespace

Executor::Executor(ReadyOrder order, std::uint64_t seed, ExecutorHook* hook)
    : order_(order), seed_(seed), hook_(hook) {
  if (order.policy == ReadyOrder::Policy::pct) changes_ = PriorityChanges(seed, order.depth - 1U);
}

Executor::~Executor() {
  PICCOLO_ASSERT(live_fibers_ == 0, "an executor was destroyed before its fibers");
}

void Executor::reseed(std::uint64_t seed) {
  seed_ = seed;
  changes_.redraw(seed);
  for (Fiber* fiber = all_fibers_; fiber != nullptr; fiber = fiber->all_next_) {
    fiber->order_base_ = order_base(fiber->id_);
  }
}

std::uint64_t Executor::order_base(std::uint64_t fiber_id) const noexcept {
  return mix(seed_, fiber_id);
}

void Executor::enqueue(Fiber& fiber) noexcept {
  check_thread();
  if (fiber.queued()) [[unlikely]]
    return;  // the bridge to Asio starts operations for a fiber that may be ready
  const bool was_idle = ready_.empty();
  if (was_idle) resumed_ = 0;
  ready_.push(ready_key(fiber), fiber);
  if (was_idle && hook_ != nullptr) hook_->became_runnable(*this);
}

std::uint64_t Executor::ready_key(Fiber& fiber) noexcept {
  ++posted_;
  ++fiber.times_ready_;
  if (order_.policy == ReadyOrder::Policy::fifo) return posted_;
  if (order_.policy == ReadyOrder::Policy::random) {
    return mix64(fiber.order_base_ + golden_gamma * fiber.times_ready_);
  }
  return pct_key(fiber);
}

// Only used with pct.
std::uint64_t Executor::pct_key(const Fiber& fiber) const noexcept {
  if (resumed_ >= starvation_limit) return late | posted_;
  return fiber.lowered_priority_ != 0 ? fiber.lowered_priority_ : fiber.order_base_ >> 2U;
}

// Called before one of several ready fibers is chosen: the first one may get a lower priority.
void Executor::change_priorities() noexcept {
  changes_.count_decision();
  while (const auto level = changes_.take_due_change()) {
    Fiber& first = ready_.pop();
    first.lowered_priority_ = lowered | *level;
    ready_.push(ready_key(first), first);
  }
}

std::uint64_t Executor::run(std::uint64_t most) {
  if (ready_.empty()) return 0;
  if (order_.policy == ReadyOrder::Policy::pct && ready_.size() > 1) change_priorities();
  ++resumed_;
  Fiber& fiber = ready_.pop();
  PICCOLO_ASSERT(current_ == nullptr, "an executor was run from within one of its own fibers");
  current_ = &fiber;
  starting_ = nullptr;
  ran_ = 1;
  run_max_ = most;
  fiber.resume_at_.resume();
  run_max_ = 0;
  current_ = nullptr;
  if (current_finished_) [[unlikely]] {
    current_finished_ = false;
    if (hook_ != nullptr) hook_->spawned_task_ended(fiber.outermost_);
    fiber.owner_.fiber_finished(fiber);
  }
  return ran_;
}

void Executor::report_misuse(Errc code, const Fiber& second, const Fiber& first) const noexcept {
  if (hook_ == nullptr) return;
  constexpr std::string_view prefix = "concurrent_";
  const std::string name = error_name(code);
  hook_->misused(fmt::format("{} began a {} while one by {} was pending", place_of(second),
                             std::string_view(name).substr(prefix.size()), place_of(first)));
}

void Executor::report_not_joined(std::size_t children) const noexcept {
  if (hook_ == nullptr) return;
  hook_->scope_not_joined(
      fmt::format("{} left a `Scope` without `join`, which ended {} unfinished {}",
                  place_of(*current_), children, children == 1 ? "task" : "tasks"));
}

std::string Executor::place_of(const Fiber& fiber) {
  return fmt::format("`{}` at line {}", fiber.innermost_->function, fiber.innermost_->line);
}

std::vector<const PromiseBase*> Executor::innermost_tasks() const {
  std::vector<const PromiseBase*> tasks;
  for (const Fiber* fiber = all_fibers_; fiber != nullptr; fiber = fiber->all_next_)
    tasks.push_back(fiber->innermost_);
  return tasks;
}

std::vector<std::string_view> Executor::functions_since(const Mark& mark) const {
  std::vector<std::string_view> functions;
  for (const Fiber* fiber = all_fibers_; fiber != nullptr; fiber = fiber->all_next_) {
    if (fiber != mark.fiber) continue;
    for (const PromiseBase* task = fiber->innermost_; task != nullptr; task = task->parent)
      functions.insert(functions.begin(), task->function);
  }
  const std::size_t kept = ended_functions_.size();
  for (std::uint64_t count = ended_tasks_; count > mark.ended_tasks && ended_tasks_ - count < kept;)
    functions.emplace_back(ended_functions_[--count % kept]);
  return functions;
}

std::string Executor::task_tree() const {
  std::string text;
  for (const Fiber* fiber = all_fibers_; fiber != nullptr; fiber = fiber->all_next_) {
    std::vector<const PromiseBase*> chain;
    for (const PromiseBase* task = fiber->innermost_; task != nullptr; task = task->parent) {
      chain.push_back(task);
    }
    const char* const state = fiber->queued()              ? "ready"
                              : fiber->pending_ != nullptr ? "waiting"
                                                           : "running";
    text += fmt::format("fiber {:016x} {}\n", fiber->id_, state);
    std::size_t depth = 1;
    for (auto task = chain.rbegin(); task != chain.rend(); ++task, ++depth) {
      text += fmt::format("{:{}}{} at line {}\n", "", depth * 2, (*task)->function, (*task)->line);
    }
  }
  return text;
}

}  // namespace piccolo
