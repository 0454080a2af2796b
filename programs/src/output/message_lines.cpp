#include "message_lines.hpp"

#include <algorithm>

#include "checks/fail_line.hpp"
#include "secrets/masking.hpp"
#include "secrets/secret_texts.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

bool has_source_extension(std::string_view path) noexcept {
  constexpr std::string_view extensions =
      " c cc cjs cpp cs cxx ex exs go groovy h hpp java js jsx kt lua mjs php pl py rb rs scala sh "
      "swift ts tsx ";
  const std::size_t dot = path.rfind('.');
  if (dot == std::string_view::npos || dot + 1 == path.size()) return false;
  const std::string_view extension = path.substr(dot + 1);
  for (std::size_t at = extensions.find(extension); at != std::string_view::npos;
       at = extensions.find(extension, at + 1)) {
    if (extensions[at - 1] == ' ' && extensions[at + extension.size()] == ' ') return true;
  }
  return false;
}

}  // namespace

TextLines lines_in(std::string_view text) {
  TextLines lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(lines.back().size() + 1, text.size()));
  }
  return lines;
}

std::string as_message(std::span<const std::string_view> lines) {
  constexpr std::size_t message_bytes_max = 4096;
  std::string text;
  for (const std::string_view line : lines) {
    // A secret with a run of blanks could not be recognised afterwards.
    const std::string masked = sim::without_secrets(line.substr(0, message_bytes_max));
    for (const std::string_view word : sim::fields_between(masked, " \t\r")) {
      if (text.size() >= message_bytes_max) return text;
      text.append(text.empty() ? "" : " ").append(word);
    }
  }
  return text;
}

bool begins_with_blank(std::string_view line) noexcept {
  return line.starts_with(' ') || line.starts_with('\t');
}

std::size_t source_place_length(std::string_view text) noexcept {
  std::size_t end = std::min(text.find_first_of(" \t:,;()[]<>'\"`"), text.size());
  if (!has_source_extension(text.substr(0, end))) return 0;
  const auto is_in_name = [](char c) { return sim::traffic::is_alphanumeric(c) || c == '_'; };
  for (;;) {
    const std::string_view rest = text.substr(end);
    const bool has_name = rest.starts_with("::");
    if (!has_name && !rest.starts_with(':')) return end;
    const std::string_view part = rest.substr(has_name ? 2 : 1);
    const auto stop = has_name ? std::ranges::find_if_not(part, is_in_name)
                               : std::ranges::find_if_not(part, sim::traffic::is_digit);
    if (stop == part.begin()) return end;
    end += static_cast<std::size_t>(stop - rest.begin());
  }
}

bool is_source_place(std::string_view text) noexcept {
  // The directories of an absolute path can have spaces.
  if (text.starts_with('/')) text.remove_prefix(text.rfind('/'));
  return text.contains(':') && source_place_length(text) == text.size();
}

bool is_stack_frame(std::string_view line) noexcept {
  return begins_with_blank(line) && without_blanks(line).starts_with("at ");
}

}  // namespace piccolo::programs
