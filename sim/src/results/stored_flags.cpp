#include "results/stored_flags.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "faults/kind_labels.hpp"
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

// Finds an option among shell words. A quoted command can contain the same text.
std::size_t find_option(std::string_view flags, std::string_view option) {
  bool is_quoted = false;
  bool has_escapes = true;  // outside of quotes, and within $'...'
  for (std::size_t at = 0; at < flags.size(); ++at) {
    if (flags[at] == '\\' && has_escapes) {
      ++at;
    } else if (flags[at] == '\'') {
      is_quoted = !is_quoted;
      has_escapes = !is_quoted || (at > 0 && flags[at - 1] == '$');
    } else if (!is_quoted && flags.substr(at).starts_with(option)) {
      return at;
    }
  }
  return std::string::npos;
}

std::string with_kind_renamed(std::string flags, std::string_view from, std::string_view to) {
  constexpr std::string_view option = "--faults ";
  const std::size_t at = find_option(flags, option);
  if (at == std::string::npos) return flags;
  const std::size_t end = std::min(flags.find(' ', at + option.size()), flags.size());
  for (std::size_t found = flags.find(from, at); found < end; found = flags.find(from, found + 1)) {
    const std::size_t after = found + from.size();
    if (after == end || flags[after] == ',') return flags.replace(found, from.size(), to);
  }
  return flags;
}

}  // namespace

std::string with_current_names(std::string flags) {
  flags = with_kind_renamed(std::move(flags), fault_kind_name(FaultKind::crash),
                            fault_kind_label(FaultKind::crash));
  return with_heal_renamed(std::move(flags), heal_names, heal_terms);
}

std::string with_stored_names(std::string flags) {
  flags = with_kind_renamed(std::move(flags), fault_kind_label(FaultKind::crash),
                            fault_kind_name(FaultKind::crash));
  return with_heal_renamed(std::move(flags), heal_terms, heal_names);
}

}  // namespace piccolo::sim
