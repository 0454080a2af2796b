// The checks of `Reference` that no timer is lost, early or repeated.

#include <fmt/format.h>

#include "reference.hpp"

namespace piccolo::replication::detail {
namespace {

std::string timer_text(std::optional<Duration> timer) {
  return timer ? seconds_text(*timer) : "nothing";
}

std::optional<Duration> timer_of(const AnyMachine& machine) {
  return guarded([] { return "`next_timer`"; }, [&] { return machine.next_timer(); });
}

}  // namespace

std::optional<Duration> Reference::next_timer() const {
  return first_ && subject_.type.has_timers(version_) ? timer_of(*first_) : std::nullopt;
}

void Reference::check_timers_of_old() const {
  const MachineType& old = old_->type;
  const std::uint32_t since = subject_.type.timers_since;
  if (old.timers_since == (since <= old.version ? since : 0)) return;
  throw Mistake(
      upgrade_check,
      old.timers_since == 0
          ? fmt::format(
                "version {} of {} has no timers, but the new version would run them before "
                "all members are upgraded\n"
                "Declare them as `static constexpr replication::Timers timers{{.since = {}}};`",
                old.version, old.name, subject_.type.version)
          : fmt::format("version {} of {} has had timers since version {}, so the log has their "
                        "entries\nKeep the timers, and their `since`",
                        old.version, old.name, old.timers_since));
}

// These are about the library. A timer that stays due runs once before each command.
void Reference::check_turn_of_timer(const Step& step) const {
  if (step.name.empty()) return;
  const std::optional<Duration> timer = next_timer();
  const bool is_due = timer && *timer <= step.context.elapsed;
  if (step.is_timer && !is_due)
    throw Mistake(timer_check,
                  fmt::format("`on_timer` is called at {}, but `next_timer` returns {}",
                              seconds_text(step.context.elapsed), timer_text(timer)));
  const bool has_just_run = was_timer_ && step.context.elapsed == context_.elapsed;
  if (!step.is_timer && is_due && !has_just_run && step.context.elapsed > Duration(0))
    throw Mistake(
        timer_check,
        fmt::format("`{}` is executed at {}, but the timer for {} has not run before it",
                    describe(step), seconds_text(step.context.elapsed), timer_text(timer)));
}

void Reference::check_progress_of_timer(const Step& step,
                                        const std::vector<std::string>& before) const {
  const std::optional<Duration> timer = next_timer();
  if (!timer || *timer >= step.context.elapsed || snapshot(*first_, subject_) != before) return;
  throw Mistake(
      timer_check,
      fmt::format(
          "`on_timer` has changed nothing at {}, and `next_timer` still returns {}, so this "
          "timer would repeat forever\nthe state is: {}\n"
          "`on_timer` must remove or move each deadline that it has handled, and `next_timer` "
          "must leave out what has been removed",
          seconds_text(step.context.elapsed), timer_text(timer), describe_state(*first_, false)));
}

// It calls `on_timer` on a copy, at the last moment at which nothing should be due.
void Reference::check_next_timer(AnyMachine& restored, const std::vector<std::string>& slices,
                                 const std::string& when) const {
  const std::optional<Duration> timer = timer_of(*first_);
  if (timer_of(restored) != timer)
    throw Mistake(
        snapshot_check,
        fmt::format("{}, `next_timer` returns {}, but {} after a snapshot has been restored\n"
                    "The snapshot must have all that the timers depend on",
                    when, timer_text(timer), timer_text(timer_of(restored))));
  if (timer_of(*second_) != timer)
    throw Mistake(deterministic_check,
                  fmt::format("{}, `next_timer` has different results on two equal copies of {}",
                              when, subject_.type.name));
  if (timer && *timer <= context_.elapsed) return;
  Context early = context_;
  ++early.index;
  early.elapsed = context_.elapsed + std::chrono::days(365);
  if (timer) early.elapsed = std::min(early.elapsed, *timer - Duration(1));
  guarded([&] { return when + ", `on_timer`, called while nothing is due,"; },
          [&] { restored.on_timer(early); });
  if (snapshot(restored, subject_) == slices) return;
  throw Mistake(
      timer_check,
      fmt::format(
          "{}, `next_timer` returns {}, but `on_timer` changes the state {}\n"
          "the state is: {}\nit becomes: {}\n"
          "Either `next_timer` misses a deadline, so that its timer is lost or late, or "
          "`on_timer` acts before its deadline. It must change nothing while nothing is due",
          when, timer_text(timer), timer ? "just before that time" : "at a later time",
          describe_state(*first_, false), describe_state(restored, false)));
}

}  // namespace piccolo::replication::detail
