#pragma once

// A busy event loop completes operations in the middle of other tasks' work. To do the same, a
// simulated process is *late* now and then: after a random number of resumptions, it runs no task
// for a short random delay, while its operations go on completing and its timers go on firing.
//
// Lateness only reorders, and does not stand for a slow CPU. So the delays come out of a small
// budget, which only time without lateness refills. A burst of work is then delayed by a bounded
// total, and a task that never waits soon stops the clock, which the check `spin` relies on.

#include <cstddef>
#include <cstdint>

#include "event_queue.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo {

struct ProcessInstance;

class Lateness final : private Event {
 public:
  // `draws` decides whether this start of the process is ever late, and when.
  Lateness(ProcessInstance& of, std::uint64_t draws) noexcept;
  ~Lateness();

  void reseed(std::uint64_t draws) noexcept { draws_ = Draws(draws); }
  // Existing programs have a scheduler of their own.
  void turn_off() noexcept;

  bool is_late() const noexcept { return armed(); }
  // True if a pause has begun while the process was late, and so has caught its tasks midway.
  bool is_frozen() const noexcept { return is_frozen_; }
  // How long the process has been late so far.
  Duration total() const noexcept;

  // The resumptions until the next delay. At 0, call `begin`.
  std::uint64_t resumptions_left() const noexcept { return is_catching_up_ ? never : left_; }
  void count(std::uint64_t resumptions) noexcept {
    if (!is_catching_up_) left_ -= resumptions;
  }
  void begin() noexcept;
  // Ends the delay now, and lets the tasks run without another one until `caught_up`.
  void catch_up() noexcept;
  void caught_up() noexcept { is_catching_up_ = false; }

  void timer_fired() noexcept { has_fired_timer_ = true; }
  void process_paused() noexcept;
  // All that has become due during the pause completes before the first task runs.
  void process_resumed() noexcept;
  void process_ends() noexcept;

 private:
  static constexpr std::uint64_t never = UINT64_MAX;

  void begin_for(Duration delay) noexcept;
  void fire() noexcept override;
  void end(LateSpell::End how) noexcept;

  ProcessInstance& instance_;
  Draws draws_;
  std::uint64_t gap_max_ = 0;  // in resumptions; 0 if this start is never late
  Duration delay_max_{0};
  std::uint64_t left_ = never;
  Duration budget_;
  TimePoint since_;    // when the present delay began, or the last one ended
  Duration total_{0};  // of the delays that have ended
  bool is_catching_up_ = false;
  bool is_frozen_ = false;

  // For the log: the state at the beginning of the present delay, and what has happened since.
  LateSpell spell_;
  std::size_t ready_tasks_ = 0;
  bool has_fired_timer_ = false;
};

}  // namespace piccolo
