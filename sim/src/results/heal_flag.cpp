#include "results/heal_flag.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "scenario/words.hpp"

namespace piccolo::sim {
namespace {

std::string with_heal_renamed(std::string flags, std::span<const std::string_view> from,
                              std::span<const std::string_view> to) {
  constexpr std::string_view option = " --heal ";
  const std::size_t at = flags.rfind(option);
  // No option after --heal needs quotes, so a later quote ends a command that has these words.
  if (at == std::string::npos || flags.find('\'', at) != std::string::npos) return flags;
  const std::size_t begin = at + option.size();
  const std::string value = flags.substr(begin, flags.find(' ', begin) - begin);
  const auto found = std::ranges::find(from, value);
  if (found != from.end())
    flags.replace(begin, value.size(), to[static_cast<std::size_t>(found - from.begin())]);
  return flags;
}

}  // namespace

std::string with_current_heal(std::string flags) {
  return with_heal_renamed(std::move(flags), heal_names, heal_terms);
}

std::string with_stored_heal(std::string flags) {
  return with_heal_renamed(std::move(flags), heal_terms, heal_names);
}

}  // namespace piccolo::sim
