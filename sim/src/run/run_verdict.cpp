#include "run/run_verdict.hpp"

#include <utility>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {

void RunVerdict::fail(World& world, Kind kind, FailureSource source, std::string_view invariant,
                      std::string detail, std::optional<TimePoint> cause_at) {
  if (world.failure()) return;
  kind_ = kind;
  cause_at_ = cause_at;
  source.report(world, invariant, std::move(detail));
}

// A known failure has not ended the run, and another one may have ended it before.
void RunVerdict::name_value(const World& world, std::string_view invariant, std::string value) {
  if (world.failure() && world.failure()->rule == invariant && value_.empty())
    value_ = std::move(value);
}

// The message of a failed assertion is in the output of the program that crashes.
bool RunVerdict::recognise(const World& world, FailureSource source, std::string_view invariant,
                           const std::string& detail, TimePoint at) {
  std::string text = detail;
  if (source.origin == Failure::Origin::program_crash && source.process)
    text += output_.last_words(*source.process);
  const auto matches = [&](const std::string& each) {
    return known_.recognise(invariant, each, at.time_since_epoch(), world.fault_counts());
  };
  bool is_known = matches(text);
  for (const auto& [part, alias] : aliases_) {
    if (const std::size_t place = text.find(part); place != std::string::npos)
      is_known |= matches(std::string(text).replace(place, part.size(), alias));
  }
  return is_known;
}

bool RunVerdict::excuses(const World& world, FailureSource source, std::string_view invariant,
                         const std::string& detail, bool is_of_node) {
  if (world.failure() || !recognise(world, source, invariant, detail, world.now())) return false;
  if (phase_ >= RunPhase::recovery) {
    has_known_in_recovery_ = true;
    has_known_of_node_ |= is_of_node;
  }
  return true;
}

// A program that meets its known failure again and again cannot recover. That is no new failure.
// But what a client or `final` has found does not explain why a node does not run.
bool RunVerdict::conclude(const World& world) {
  const auto& failure = world.failure();
  const FailureSource& source = FailureSource::of(world);
  if (!failure || kind_ == Kind::rejected || source.origin == Failure::Origin::unfinished)
    return false;
  const bool follows_known =
      is_precondition(failure->rule) ? has_known_of_node_ : has_known_in_recovery_;
  is_ended_by_known_ = recognise(world, source, failure->rule, failure->detail, failure->at) ||
                       (kind_ == Kind::liveness && follows_known);
  return is_ended_by_known_;
}

void RunVerdict::add_to(RunResult& result, const World& world) const {
  known_.add_to(result.totals, is_ended_by_known_);
  const auto& failure = world.failure();
  const FailureSource& source = FailureSource::of(world);
  if (!failure || is_ended_by_known_) return;
  Violation violation =
      violation_of(source.origin, failure->rule, failure->detail, failure->at.time_since_epoch());
  violation.liveness = kind_ == Kind::liveness;
  violation.cause = one_line(failure->cause);
  violation.failure.process = source.process;
  violation.failure.cause_at = cause_at_;
  violation.failure.is_after_recovery = phase_ == RunPhase::shutdown;
  if (failure->cause.empty() && grouped_by_name_.contains(failure->rule))
    violation.cause = failure->rule;
  if (events_before_failure_ > 0) violation.event = events_before_failure_ - 1;
  violation.value = value_;
  result.violation = std::move(violation);
  result.is_precondition = kind_ == Kind::liveness && is_precondition(failure->rule);
  const bool breaks_setup = phase_ == RunPhase::setup && kind_ == Kind::of_world &&
                            source.origin != Failure::Origin::assertion;
  result.is_wrong_setup = kind_ == Kind::rejected || breaks_setup;
  result.posix_only_losses = world.posix_only_losses();
}

}  // namespace piccolo::sim
