#include "fail_line.hpp"

#include <algorithm>

#include "secrets/masking.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view keyword = "@fail";

std::optional<FailLine> parse_plain_line(std::string_view line) {
  constexpr std::size_t name_max = 100;  // characters
  constexpr std::size_t text_max = 1000;
  line = without_blanks(line);
  if (!line.starts_with(keyword)) return std::nullopt;
  line.remove_prefix(keyword.size());
  if (!line.empty() && line.find_first_of(" \t:") != 0) return std::nullopt;
  const std::size_t colon = std::min(line.find(':'), line.size());
  const std::string_view name = without_blanks(line.substr(0, colon));
  const std::string_view text = without_blanks(line.substr(std::min(colon + 1, line.size())));
  return FailLine{sim::cut_line(name.empty() ? keyword : name, name_max),
                  sim::cut_line(text, text_max)};
}

}  // namespace

std::optional<FailLine> parse_fail_line(std::string_view line) {
  if (!line.contains(keyword)) return std::nullopt;
  const std::string plain = without_colours(line);
  for (std::string_view rest = plain;;) {
    const std::size_t end = rest.find('\r');
    if (auto found = parse_plain_line(rest.substr(0, end))) return found;
    if (end == std::string_view::npos) return std::nullopt;
    rest.remove_prefix(end + 1);
  }
}

std::string without_colours(std::string_view line) {
  std::string text;
  for (std::size_t at = line.find("\x1b["); at != std::string_view::npos; at = line.find("\x1b[")) {
    text += line.substr(0, at);
    line.remove_prefix(std::min(line.size(), line.find_first_not_of("0123456789;?", at + 2)));
    // A sequence that was cut off lacks its final letter.
    if (!line.empty() && sim::traffic::is_alphanumeric(line.front())) line.remove_prefix(1);
  }
  return text.append(line);
}

std::string_view without_blanks(std::string_view text) noexcept {
  constexpr std::string_view blanks = " \t\r";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

}  // namespace piccolo::programs
