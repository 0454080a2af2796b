#include "known_cases.hpp"

#include <set>
#include <stdexcept>

#include "output/line_patterns.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/known_failures.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {
namespace {

// The run warns about a pattern that takes too long.
bool matches_case(const Pattern& pattern, const std::string& name, const std::string& detail) {
  try {
    return pattern.is_in(name + ": " + detail) || pattern.is_in(name);
  } catch (const std::runtime_error&) {
    return false;
  }
}

}  // namespace

const std::vector<Pattern>& KnownCases::patterns() {
  if (patterns_) return *patterns_;
  patterns_.emplace();
  for (const std::string& entry : simulation_.scenario().known) {
    if (auto pattern = Pattern::parse(sim::split_known(entry).pattern))
      patterns_->push_back(std::move(*pattern));
  }
  return *patterns_;
}

// The run counts and logs each text that it recognises. So it only gets another form of the failure
// if that form matches an entry which the earlier forms did not match. `known_alias` would not do,
// because an alias also applies to all later failures of the run, including those of other classes.
bool KnownCases::recognise(const Texts& failure) {
  const auto& run_knows = simulation_.facts().is_known;
  bool is_known = run_knows(failure.invariant, failure.details.front());
  std::set<const Pattern*> matched;
  const auto has_new_match = [&](const std::string& name, const std::string& detail,
                                 std::string_view start) {
    const std::size_t before = matched.size();
    for (const Pattern& each : patterns()) {
      if (each.text().starts_with(start) && matches_case(each, name, detail)) matched.insert(&each);
    }
    return matched.size() > before;
  };
  for (const std::string& detail : failure.details) {
    if (has_new_match(failure.invariant, detail, "") && &detail != &failure.details.front())
      is_known |= run_knows(failure.invariant, detail);
  }
  if (failure.class_name.empty()) return is_known;
  const std::string name = failure.class_name + "." + failure.invariant;
  std::string start = exact_pattern(failure.class_name + ".");
  start.pop_back();  // the `$`
  for (const std::string& detail : failure.details) {
    if (has_new_match(name, detail, start)) is_known |= run_knows(name, detail);
  }
  return is_known;
}

}  // namespace piccolo::programs
