#include "equal_values.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

EqualValues::Name& EqualValues::named(const std::string& name) {
  judge_.count_name(name);
  const auto [found, is_new] = names_.try_emplace(name);
  Name& state = found->second;
  if (is_new) {
    judge_.require(fmt::format("`@same {}` had nothing to compare; print it once for each replica",
                               one_line(name)),
                   [&state] { return state.is_compared; });
  }
  return state;
}

std::string EqualValues::describe(const Value& one, const Value& other) const {
  return fmt::format("{} printed {} {}, but {} printed {} {}", judge_.who(one.origin.process),
                     Judge::shown(one.text), Judge::when(one.origin),
                     judge_.who(other.origin.process), Judge::shown(other.text),
                     Judge::when(other.origin));
}

void EqualValues::same(const LineOrigin& origin, CheckFields fields) {
  const std::string& name = fields[0];
  const std::string& value = fields[1];
  Name& state = named(name);
  if (origin.is_final) return state.attempt.push_back({origin, value});
  judge_.evaluated("@same " + name, origin, state.first.has_value());
  if (!state.first) {
    judge_.count_stored(value.size());
    state.first = Value{origin, value};
    return;
  }
  state.is_compared = true;
  if (value != state.first->text)
    judge_.fail(name, describe(*state.first, {origin, value}), state.first->origin.at);
}

void EqualValues::begin_attempt() {
  for (auto& [name, state] : names_) state.attempt.clear();
}

std::vector<CheckFailure> EqualValues::failures_of_attempt(ProcessId /*final*/) const {
  std::vector<CheckFailure> failures;
  for (const auto& [name, state] : names_) {
    if (state.attempt.empty()) continue;
    const Value& first = state.first ? *state.first : state.attempt.front();
    const auto other = std::ranges::find_if(
        state.attempt, [&first](const Value& each) { return each.text != first.text; });
    if (other == state.attempt.end()) continue;
    failures.push_back(
        {.name = name,
         .detail = describe(first, *other),
         .evaluated = {"@same " + one_line(name), state.attempt.size() - (state.first ? 0 : 1)}});
  }
  return failures;
}

void EqualValues::attempt_succeeded(ProcessId /*final*/) {
  for (auto& [name, state] : names_) {
    bool has_earlier = state.first.has_value();
    for (const Value& value : state.attempt) {
      judge_.evaluated("@same " + name, value.origin, has_earlier);
      state.is_compared |= has_earlier;
      has_earlier = true;
    }
  }
}

}  // namespace piccolo::programs
