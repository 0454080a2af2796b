#include "run/known_failures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "piccolo/config/printable.hpp"
#include "piccolo/sim/fault_set.hpp"

namespace piccolo::sim {

namespace {

std::vector<NeededFault> named_in(const FaultSet& set) {
  std::vector<NeededFault> needs;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    if (const auto kind = static_cast<FaultKind>(index); set.names(kind))
      needs.push_back({fault_kind_name(kind), kind});
  }
  for (std::size_t index = 0; index < family_names.size(); ++index) {
    if (const auto family = static_cast<FaultFamily>(index); set.names(family))
      needs.push_back({family_names[index], {}, with_effect_of(family)});
  }
  return needs;
}

bool was_injected(const NeededFault& need, const FaultCounts& faults) {
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (faults[kind].injected > 0 &&
        (kind == need.kind || (families_of(kind) & need.families) != 0))
      return true;
  }
  return false;
}

}  // namespace

KnownFailures::KnownFailures(std::span<const std::string> patterns, std::uint64_t seed)
    : seed_(seed) {
  for (const std::string& pattern : patterns) {
    const bool is_new = std::ranges::count(counts_, pattern, &KnownCount::pattern) == 0;
    if (is_new) counts_.push_back({pattern});
  }
}

// If a word after `needs` is neither a kind nor a family, the whole text is the regular expression.
KnownText split_known(std::string_view text) {
  constexpr std::string_view keyword = "needs ";
  std::vector<NeededFault> needs;
  const std::size_t colon = text.find(": ");
  if (text.starts_with(keyword) && colon != std::string_view::npos) {
    const auto kinds = FaultSet::parse(text.substr(keyword.size(), colon - keyword.size()));
    if (kinds && (kinds->by_name() || kinds->is_list_of_families())) needs = named_in(*kinds);
    if (!needs.empty()) text.remove_prefix(colon + 2);
  }
  return {text, std::move(needs)};
}

KnownFailures::Known KnownFailures::compile(std::string_view entry) {
  auto [text, needs] = split_known(entry);
  auto pattern = Pattern::parse(text);
  if (!pattern) throw std::invalid_argument("known: " + pattern.error());
  return {std::move(*pattern), std::move(needs)};
}

// The failure is reported then, which is safe.
bool KnownFailures::matches(const Pattern& pattern, std::string_view text) {
  try {
    return pattern.is_in(text);
  } catch (const std::runtime_error& error) {
    warning_ = fmt::format("known: {}", error.what());
    return false;
  }
}

bool KnownFailures::recognise(std::string_view invariant, std::string_view text, Duration at,
                              const FaultCounts& faults) {
  constexpr std::size_t example_characters_max = 300;
  while (compiled_.size() < counts_.size())
    compiled_.push_back(compile(counts_[compiled_.size()].pattern));
  const auto has_had = [&faults](const NeededFault& need) { return was_injected(need, faults); };
  const std::string whole = fmt::format("{}: {}", invariant, text);
  bool is_known = false;
  for (std::size_t index = 0; index < counts_.size(); ++index) {
    const auto& [pattern, needs] = compiled_[index];
    if (!std::ranges::all_of(needs, has_had)) continue;
    if (!matches(pattern, whole) && !matches(pattern, invariant)) continue;
    is_known = true;
    KnownCount& count = counts_[index];
    if (count.runs > 0) continue;
    const std::string_view line = text.substr(0, text.find('\n'));
    count.runs = 1;
    count.seed = seed_;
    count.example = printable(fmt::format("`{}` at {} s{}{}", invariant, format_seconds(at),
                                          line.empty() ? "" : ": ", line),
                              example_characters_max);
  }
  return is_known;
}

void KnownFailures::add_to(RunTotals& of_run, bool has_ended_run) const {
  const auto has_matched = [](const KnownCount& count) { return count.runs > 0; };
  if (!warning_.empty()) of_run.warnings.push_back({warning_, 1});
  of_run.known = counts_;
  of_run.runs_with_known = std::ranges::any_of(counts_, has_matched) ? 1 : 0;
  of_run.runs_ended_by_known = has_ended_run ? 1 : 0;
}

// Only the first line is matched: the others have the log of all programs.
void excuse_if_known(RunResult& run, std::span<const std::string> patterns) {
  const Violation& violation = *run.violation;
  KnownFailures known(patterns, run.seed);
  const bool is_known = known.recognise(violation.invariant, violation.failure.headline(),
                                        violation.at, run.totals.faults);
  known.add_to(run.totals, is_known);
  if (is_known) run.violation.reset();
}

}  // namespace piccolo::sim
