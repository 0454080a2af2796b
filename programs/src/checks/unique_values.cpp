#include "unique_values.hpp"

#include <fmt/format.h>

#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

UniqueValues::Seen& UniqueValues::seen_of(const std::string& name) {
  judge_.count_name(name);
  const auto [found, is_new] = names_.try_emplace(name);
  Seen& seen = found->second;
  if (is_new) {
    judge_.require(
        fmt::format("`@once {}` had nothing to check: it never had a value", one_line(name)),
        [&seen] { return !seen.empty(); });
  }
  return seen;
}

void UniqueValues::once(const LineOrigin& origin, CheckFields fields) {
  const std::string& name = fields[0];
  const CheckFields values = fields.subspan(1);
  seen_of(name);
  // The limit of a program's output bounds these values. Repeated attempts do not add up.
  if (origin.is_final) return attempt_.push_back({origin, name, {values.begin(), values.end()}});
  for (const std::string& value : values) {
    judge_.count_stored(value.size());
    add(origin, name, value);
  }
}

void UniqueValues::attempt_succeeded(ProcessId /*final*/) {
  for (const Line& line : attempt_) {
    for (const std::string& value : line.values) add(line.origin, line.name, value);
  }
}

void UniqueValues::add(const LineOrigin& origin, const std::string& name,
                       const std::string& value) {
  judge_.evaluated("@once " + name, origin, true);
  const auto [found, is_new] = names_.at(name).try_emplace(value, origin);
  if (is_new) return;
  const LineOrigin& first = found->second;
  judge_.fail_conflict(
      name,
      fmt::format("{} occurs twice: {} printed it {}, and {} {}", Judge::shown(value),
                  judge_.who(first.process), Judge::when(first), judge_.who(origin.process),
                  Judge::when(origin)),
      first, origin, value);
}

}  // namespace piccolo::programs
