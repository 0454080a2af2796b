#include "options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <ranges>

#include "piccolo/config/quantities.hpp"
#include "piccolo/sim/shell.hpp"

namespace piccolo::programs::crash_test {

std::string StateId::to_string() const {
  std::string text = std::to_string(step);
  char separator = ':';
  for (std::size_t at = 0; at < choices.size(); ++at) {
    if (choices[at] == 0) continue;
    text += fmt::format("{}{}.{}", separator, at, choices[at]);
    separator = ',';
  }
  return text;
}

std::optional<StateId> StateId::parse(std::string_view text) {
  constexpr unsigned position_max = 1U << 22U;
  const std::size_t colon = text.find(':');
  const auto number = parse_number(text.substr(0, colon), 1, UINT_MAX);
  if (!number || text.ends_with(':')) return std::nullopt;
  StateId id{*number};
  if (colon == std::string_view::npos) return id;
  for (const auto part : std::views::split(text.substr(colon + 1), ',')) {
    const std::string_view pair(part.begin(), part.end());
    const std::size_t dot = pair.find('.');
    if (dot == std::string_view::npos) return std::nullopt;
    const auto position = parse_number(pair.substr(0, dot), 0, position_max);
    const auto value = parse_number(pair.substr(dot + 1), 1, UINT_MAX);
    if (!position || !value || *position < id.choices.size()) return std::nullopt;
    id.choices.resize(*position);
    id.choices.push_back(*value);
  }
  return id;
}

bool StateId::is_kill() const noexcept {
  return std::ranges::all_of(choices, [](std::uint64_t each) { return each == 0; });
}

std::string Options::command_to_repeat(const StateId& id) const {
  std::string text = fmt::format("{} --state {} --", repeat, id.to_string());
  for (const std::string& word : command) text += " " + sim::shell_word(word);
  return text;
}

}  // namespace piccolo::programs::crash_test
