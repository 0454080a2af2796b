#include "fail_line.hpp"

#include <algorithm>

#include "piccolo/config/printable.hpp"

namespace piccolo::posix {

std::optional<FailLine> parse_fail_line(std::string_view line) {
  constexpr std::string_view keyword = "@fail";
  constexpr std::size_t name_max = 100;  // characters
  constexpr std::size_t text_max = 1000;
  line = without_blanks(line);
  if (!line.starts_with(keyword)) return std::nullopt;
  line.remove_prefix(keyword.size());
  if (!line.empty() && line.find_first_of(" \t:") != 0) return std::nullopt;
  const std::size_t colon = std::min(line.find(':'), line.size());
  const std::string_view name = without_blanks(line.substr(0, colon));
  const std::string_view text = without_blanks(line.substr(std::min(colon + 1, line.size())));
  return FailLine{printable(name.empty() ? keyword : name, name_max), printable(text, text_max)};
}

std::string_view without_blanks(std::string_view text) noexcept {
  constexpr std::string_view blanks = " \t\r";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

}  // namespace piccolo::posix
