#include "acked_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {

void AckedValues::acked(const LineOrigin& origin, CheckFields fields) {
  const std::string& name = fields[0];
  const std::string& value = fields[1];
  judge_.count_name(name);
  Set& set = sets_[name];
  const bool is_first = set.values.empty();
  if (!set.values.contains(value)) {
    judge_.count_stored(value.size());
    set.values.emplace(value, Value{origin, values_++});
  }
  sim::Simulation& simulation = judge_.simulation;
  if (is_first && values_ == 1)
    simulation.counter("acknowledged values", [this] { return values_; });
  if (is_first) {
    judge_.evaluated("@acked " + name, origin, false);
    judge_.require(
        fmt::format(
            "`@acked {0}` was never checked; a `final` must run, and print `@has {0} VALUE...`",
            one_line(name)),
        [&set] { return set.is_checked; });
  }
  set.is_acked_during_faults |= origin.phase == CheckPhase::faults;
  if (origin.phase != CheckPhase::set_up && !std::exchange(set.is_acked_after_set_up, true)) {
    judge_.require(fmt::format("`@acked {}` was never printed during the faults, only after them",
                               one_line(name)),
                   [&set] { return set.is_acked_during_faults; });
  }
}

void AckedValues::begin_attempt() {
  ++attempt_;
  duplicates_ = unacknowledged_ = 0;
  values_before_attempt_ = values_;
  for (auto& [name, set] : sets_) {
    set.stranger.clear();
    set.stray.clear();
  }
}

void AckedValues::has(const LineOrigin& /*origin*/, CheckFields fields) {
  const std::string& name = fields[0];
  judge_.count_name(name);
  Set& set = sets_[name];
  if (std::exchange(set.listed_by, attempt_) == 0) {
    judge_.require(
        fmt::format("`@has {0}` had nothing to check: no client printed `@acked {0} VALUE`",
                    one_line(name)),
        [&set] { return !set.values.empty(); });
  }
  for (const std::string& value : fields.subspan(1)) {
    const auto found = set.values.find(value);
    if (found == set.values.end()) {
      ++unacknowledged_;
      if (set.stranger.empty()) set.stranger = value;
    } else if (std::exchange(found->second.found_by, attempt_) == attempt_) {
      ++duplicates_;
    }
  }
}

void AckedValues::printed(std::string_view line) {
  const std::string value(without_blanks(line));
  for (auto& [name, set] : sets_) {
    if (set.values.contains(value)) set.stray = value;
  }
}

std::string AckedValues::value_in(std::string_view text) const {
  std::string longest;
  // A value can have punctuation inside, or around it.
  for (const std::string_view separators :
       {" \t", " \t,;()[]{}<>'\"`=!?", " \t,;()[]{}<>'\"`=!?:./"}) {
    for (std::string_view rest = text; !rest.empty();) {
      std::string word(rest.substr(0, rest.find_first_of(separators)));
      rest.remove_prefix(std::min(word.size() + 1, rest.size()));
      if (word.ends_with('.') || word.ends_with(':')) word.pop_back();
      const auto has_word = [&word](const auto& set) { return set.second.values.contains(word); };
      if (word.size() > longest.size() && Judge::is_distinctive(word) &&
          std::ranges::any_of(sets_, has_word))
        longest = word;
    }
  }
  return longest;
}

// Correct systems have both kinds of extra values: a client retries, or misses a reply.
void AckedValues::attempt_succeeded(ProcessId reader) {
  if (duplicates_ > 0)
    judge_.simulation.counter("duplicates in `@has`", [this] { return duplicates_; });
  if (unacknowledged_ > 0) {
    judge_.simulation.counter("unacknowledged values in `@has`",
                              [this] { return unacknowledged_; });
  }
  for (auto& [name, set] : sets_) {
    const sim::RunTotals::Check due = due_values(name, set);
    set.is_checked |= due.evaluations > 0;
    judge_.simulation.evaluated(due.name, due.evaluations, due.during_faults);
  }
  for (const CheckFailure& each : failures_of_attempt(reader))
    judge_.fail(each.name, each.detail, each.cause_at, each.value);
}

sim::RunTotals::Check AckedValues::due_values(const std::string& name, const Set& set) const {
  std::size_t due = 0;
  std::size_t during_faults = 0;
  for (const auto& [text, value] : set.values) {
    if (value.number >= values_before_attempt_) continue;
    ++due;
    if (value.origin.phase == CheckPhase::faults) ++during_faults;
  }
  return {"@acked " + one_line(name), due, during_faults};
}

bool AckedValues::may_converge() const { return judge_.simulation.scenario().programs.has_waits; }

std::vector<CheckFailure> AckedValues::failures_of_attempt(ProcessId reader) const {
  std::vector<CheckFailure> failures;
  for (const auto& [name, set] : sets_) {
    if (auto failure = loss(judge_.who(reader), name, set)) failures.push_back(std::move(*failure));
  }
  return failures;
}

// A `final` that prints a line for each value prints none if all are lost. So that is a failure.
std::optional<CheckFailure> AckedValues::loss(const std::string& reader, const std::string& name,
                                              const Set& set) const {
  constexpr std::size_t listed_max = 10;
  std::size_t due = 0;
  std::vector<const std::pair<const std::string, Value>*> missing;
  for (const auto& each : set.values) {
    if (each.second.number >= values_before_attempt_) continue;
    ++due;
    if (each.second.found_by != attempt_) missing.push_back(&each);
  }
  if (missing.empty()) return std::nullopt;
  std::ranges::sort(missing, {}, [](const auto* each) { return each->second.number; });
  const auto tell = [this, &missing](std::size_t index) {
    const auto& [text, value] = *missing[index];
    return fmt::format("{} is missing, which {} acknowledged {}", Judge::shown(text),
                       judge_.who(value.origin.process), Judge::when(value.origin));
  };
  std::string detail = tell(0);
  const std::size_t listed = std::min(missing.size(), listed_max);
  for (std::size_t index = 1; index < listed; ++index) detail += '\n' + tell(index);
  if (missing.size() > listed + 1) detail += "\n…";
  if (missing.size() > listed) detail += '\n' + tell(missing.size() - 1);
  detail += fmt::format("\n{} lacks {} of {} acknowledged values", reader, missing.size(), due);
  if (set.listed_by != attempt_) detail += fmt::format("; it printed no `@has {}`", one_line(name));
  // The usual mistakes: newlines or commas between the values.
  if (!set.stray.empty() && set.values.at(set.stray).found_by != attempt_) {
    detail += fmt::format("\nit printed {} on a line without `@has {}`, which does not count",
                          Judge::shown(set.stray), one_line(name));
  } else if (missing.size() == due && !set.stranger.empty()) {
    detail += "\nit listed only other values, such as " + Judge::shown(set.stranger);
  }
  return CheckFailure{name, std::move(detail), missing.front()->second.origin.at,
                      missing.front()->first, due_values(name, set)};
}

}  // namespace piccolo::programs
