#include "judge.hpp"

#include <fmt/format.h>

#include <utility>

#include "check_line.hpp"
#include "piccolo/config/printable.hpp"
#include "run/run_facts.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {

void Judge::fail(std::string_view name, std::string detail, std::optional<TimePoint> cause_at,
                 std::string value) const {
  const std::string invariant = one_line(name);
  simulation.group_by_name(invariant);
  if (cause_at) {
    simulation.violated_since(*cause_at, invariant, std::move(detail));
  } else {
    simulation.violated(invariant, std::move(detail));
  }
  simulation.name_value(invariant, std::move(value));
}

void Judge::fail_conflict(std::string_view name, std::string detail, const LineOrigin& first,
                          const LineOrigin& second, std::string value) const {
  auto& second_values = simulation.facts().second_values;
  if (simulation.world().failure()) return;
  second_values[one_line(name)] = second.at;
  fail(name, std::move(detail), first.at, std::move(value));
  if (!simulation.world().failure()) second_values.clear();  // it was a known one
}

// A short number is more likely a count or an amount.
bool Judge::is_distinctive(std::string_view value) noexcept {
  const bool is_number = value.find_first_not_of("0123456789") == std::string_view::npos;
  return value.size() >= (is_number ? 5U : 2U);
}

void Judge::require(std::string untested, sim::Condition is_met) const {
  if (only_warns_) return simulation.expect_in_some_run(std::move(untested), std::move(is_met));
  simulation.require_in_some_run(std::move(untested), std::move(is_met));
}

void Judge::evaluated(std::string_view check, const LineOrigin& origin, bool is_compared) const {
  simulation.evaluated(one_line(check), is_compared ? 1 : 0,
                       is_compared && origin.phase == CheckPhase::faults ? 1 : 0);
}

void Judge::count_name(const std::string& name) {
  constexpr std::size_t names_max = 1000;
  if (names_.insert(name).second && names_.size() > names_max)
    throw BeyondLimit("a run can have 1,000 different NAMEs; use one NAME for many values");
}

void Judge::count_stored(std::size_t bytes) {
  ++stored_;
  count_text(bytes);
}

void Judge::count_text(std::size_t bytes) {
  constexpr std::size_t stored_max = 1'000'000;
  constexpr std::size_t stored_bytes_max = std::size_t{64} << 20U;
  stored_bytes_ += bytes;
  if (stored_ <= stored_max && stored_bytes_ <= stored_bytes_max) return;
  throw BeyondLimit(
      "a run can have 1,000,000 acknowledged values and calls, with 64 MiB of text; make the "
      "clients sleep between operations, or print shorter values");
}

const std::string& Judge::who(ProcessId process) const {
  return simulation.world().process_name(process);
}

std::string Judge::when(const LineOrigin& origin) {
  if (origin.phase == CheckPhase::set_up) return "during setup";
  return fmt::format("at {} s", format_seconds(origin.at.time_since_epoch()));
}

std::string Judge::shown(std::string_view field) {
  return fmt::format("`{}`", sim::cut_line(field, check_name_bytes_max));
}

}  // namespace piccolo::programs
