#include "agreed_values.hpp"

#include <fmt/format.h>

#include <utility>

#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

void AgreedValues::agree(const LineOrigin& origin, CheckFields fields) {
  Line line{fields[0], fields[1], {origin, fields[2]}};
  judge_.count_name(line.name);
  if (const auto [found, is_new] = names_.try_emplace(line.name); is_new) {
    judge_.require(fmt::format("`@agree {}` had nothing to compare: no KEY was reported twice; let "
                               "each replica report what it has learned",
                               one_line(line.name)),
                   [&state = found->second] { return state.is_compared; });
  }
  if (origin.is_final) return attempt_.push_back(std::move(line));
  compare(line);
}

void AgreedValues::attempt_succeeded(ProcessId /*final*/) {
  for (const Line& line : attempt_) compare(line);
}

void AgreedValues::compare(const Line& line) {
  const auto& [origin, value] = line.report;
  Name& state = names_.at(line.name);
  const auto [found, is_new] = state.first.try_emplace(line.key, line.report);
  judge_.evaluated("@agree " + line.name, origin, !is_new);
  state.is_compared |= !is_new;
  if (is_new && !origin.is_final) judge_.count_stored(line.key.size() + value.size());
  const Report& first = found->second;
  if (value == first.value) return;
  judge_.fail_conflict(
      line.name,
      fmt::format("{} has two values: {} reported {} {}, but {} reported {} {}",
                  Judge::shown(line.key), judge_.who(first.origin.process),
                  Judge::shown(first.value), Judge::when(first.origin), judge_.who(origin.process),
                  Judge::shown(value), Judge::when(origin)),
      first.origin, origin);
}

}  // namespace piccolo::programs
