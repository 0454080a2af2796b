#include "options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <climits>
#include <ranges>

#include "piccolo/config/quantities.hpp"
#include "piccolo/sim/shell.hpp"

namespace piccolo::programs::crash_test {
namespace {

constexpr std::array<std::string_view, 3> error_names{"write", "sync", "full"};

}  // namespace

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

std::string ErrorId::to_string() const {
  return fmt::format("{}:{}{}", operation, error_names[static_cast<std::size_t>(kind)],
                     free_pages == 0 ? "" : fmt::format(".{}", free_pages));
}

std::optional<ErrorId> ErrorId::parse(std::string_view text) {
  const std::size_t colon = text.find(':');
  const auto number = parse_number(text.substr(0, colon), 1, UINT_MAX);
  if (!number || colon == std::string_view::npos) return std::nullopt;
  text.remove_prefix(colon + 1);
  const std::size_t dot = text.find('.');
  const auto* const name = std::ranges::find(error_names, text.substr(0, dot));
  if (name == error_names.end()) return std::nullopt;
  ErrorId id{*number, static_cast<Kind>(name - error_names.begin())};
  if (dot == std::string_view::npos) return id;
  const auto pages = parse_number(text.substr(dot + 1), 1, UINT_MAX);
  if (!pages || id.kind != Kind::full) return std::nullopt;
  id.free_pages = *pages;
  return id;
}

std::string Options::command_to_repeat(const StateId& id) const {
  std::string text = fmt::format("{}{} --state {} --", repeat,
                                 error ? " --error " + error->to_string() : "", id.to_string());
  for (const std::string& word : command) text += " " + sim::shell_word(word);
  return text;
}

}  // namespace piccolo::programs::crash_test
