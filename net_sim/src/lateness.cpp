#include "lateness.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

struct LatenessKind {
  std::uint64_t gap_max;
  Duration delay_max;
};

// Frequent short delays find the bugs between two steps of a task, and rare long ones let events
// that are further apart meet. Half of all starts are never late, like an idle machine.
constexpr std::array<LatenessKind, 4> lateness_kinds{{{2, Duration(0)},
                                                      {4, std::chrono::microseconds(20)},
                                                      {16, std::chrono::microseconds(500)},
                                                      {256, std::chrono::milliseconds(5)}}};
constexpr Duration lateness_budget_max = std::chrono::milliseconds(10);
// The budget grows by this fraction of the time in which the process is not late.
constexpr std::int64_t lateness_refill_divisor = 8;

LateSpell spell_of_next_task(const Executor& executor) noexcept {
  return {.task = executor.next().function, .line = executor.next().line};
}

}  // namespace

Lateness::Lateness(ProcessInstance& of, std::uint64_t draws) noexcept
    : instance_(of), draws_(draws), budget_(lateness_budget_max), since_(of.world.now) {
  if (!of.world.options.has_lateness() || draws_.chance(1, 2)) return;
  const LatenessKind& kind = lateness_kinds[draws_.below(lateness_kinds.size())];
  gap_max_ = kind.gap_max;
  delay_max_ = kind.delay_max;
  left_ = 1 + draws_.below(gap_max_);
}

Lateness::~Lateness() { instance_.world.queue.forget(*this); }

void Lateness::turn_off() noexcept {
  gap_max_ = 0;
  left_ = never;
}

Duration Lateness::total() const noexcept {
  return is_late() ? total_ + (instance_.world.now - since_) : total_;
}

void Lateness::begin() noexcept {
  PICCOLO_ASSERT(left_ == 0 && !is_late(), "a delay began before it was due");
  WorldImpl& world = instance_.world;
  left_ = 1 + draws_.below(gap_max_);
  const Duration drawn = draws_.between(Duration(0), delay_max_);
  budget_ = std::min(lateness_budget_max, budget_ + (world.now - since_) / lateness_refill_divisor);
  since_ = world.now;
  const Duration delay = std::min(drawn, budget_);
  budget_ -= delay;
  if (delay == Duration(0)) {
    const Event* const next = world.queue.next();
    if (next == nullptr || next->due().at > world.now) return;  // nothing could come between
  }
  begin_for(delay);
}

void Lateness::begin_for(Duration delay) noexcept {
  WorldImpl& world = instance_.world;
  const Executor& executor = instance_.executor;
  since_ = world.now;
  ready_tasks_ = executor.ready_tasks();
  has_fired_timer_ = false;
  spell_ = executor.idle() ? LateSpell() : spell_of_next_task(executor);
  // It ends after all other events of its instant.
  world.schedule(*this, saturating_add(world.now, delay), UINT64_MAX - instance_.process.id);
}

void Lateness::process_paused() noexcept {
  is_frozen_ = is_frozen_ || (is_late() && !instance_.executor.idle());
}

void Lateness::process_resumed() noexcept {
  is_frozen_ = false;
  if (gap_max_ > 0 && !is_late()) begin_for(Duration(0));
}

void Lateness::catch_up() noexcept {
  PICCOLO_ASSERT(is_late(), "only a late process can catch up");
  EventQueue::call_off(*this);
  is_catching_up_ = !instance_.executor.idle();
  fire();
}

void Lateness::process_ends() noexcept {
  if (is_late()) end(LateSpell::End::killed);
}

void Lateness::fire() noexcept {
  const Executor& executor = instance_.executor;
  // The delay at the end of a pause can begin before any task is ready.
  if (spell_.task.empty() && executor.ready_tasks() > 1) spell_ = spell_of_next_task(executor);
  const bool has_met_others = has_fired_timer_ || executor.ready_tasks() > ready_tasks_;
  end(has_met_others ? LateSpell::End::interleaved : LateSpell::End::only_delayed);
  if (!executor.idle()) instance_.world.runnable.push_back(&instance_);
}

void Lateness::end(LateSpell::End how) noexcept {
  WorldImpl& world = instance_.world;
  spell_.length = world.now - since_;
  spell_.end = how;
  total_ += spell_.length;
  since_ = world.now;
  if (spell_.task.empty()) return;
  world.observe([this](Observer& observer) { observer.was_late(instance_.process.id, spell_); });
}

}  // namespace piccolo
