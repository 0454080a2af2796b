#include "cut_messages.hpp"

#include <algorithm>
#include <iterator>

#include "checks/fail_line.hpp"

namespace piccolo::programs {
namespace {

// Ruby adds two things to the message of a NameError or TypeError: the line of source code with
// carets under it, and names that are spelled similarly. Both can look like an outage.
constexpr std::string_view spelling_advice = "Did you mean?";

bool is_line_of_carets(std::string_view line) {
  line = without_blanks(line);
  return !line.empty() && line.find_first_not_of('^') == std::string_view::npos;
}

// `assert_raises` quotes the message of an exception in one line, with `\n` for its line breaks.
std::string_view without_quoted_additions(std::string_view line) {
  if (!line.starts_with("Message: <")) return line;
  line = line.substr(0, line.find("\\n" + std::string(spelling_advice)));
  const bool has_source = line.ends_with('^') || line.ends_with("^\">");
  return has_source ? line.substr(0, line.find("\\n\\n")) : line;
}

bool ends_ruby_message(std::string_view line) {
  return line == "---Backtrace---" || line.starts_with(spelling_advice) || is_ruby_frame(line) ||
         is_stack_frame(line);
}

}  // namespace

std::optional<std::string> completed_message(std::string_view message, const TextLines& body) {
  constexpr std::string_view mark = "...";
  constexpr std::ptrdiff_t heading_lines = 2;  // "Failure:" and "test_get(Store) [a_test.rb:7]:"
  if (!message.ends_with(mark) || std::ssize(body) <= heading_lines ||
      (body.front() != "Failure:" && body.front() != "Error:"))
    return std::nullopt;
  message = without_blanks(message.substr(0, message.size() - mark.size()));
  const auto first = body.begin() + heading_lines;
  // If the message begins with a line break, the attribute has only the mark.
  if (!message.empty() && without_blanks(*first) != message) return std::nullopt;
  const auto end = std::find_if(message.empty() ? first : first + 1, body.end(), ends_ruby_message);
  TextLines lines;
  for (auto line = first; line != end; ++line) {
    if (is_line_of_carets(*line) && lines.size() > 1) {
      lines.pop_back();
    } else {
      lines.push_back(without_quoted_additions(*line));
    }
  }
  return as_message(lines);
}

bool is_ruby_frame(std::string_view line) noexcept {
  const std::size_t method = std::min(line.find(":in `"), line.find(":in '"));
  if (method == std::string_view::npos || !line.ends_with('\'')) return false;
  const std::size_t colon = line.substr(0, method).find_last_not_of("0123456789");
  return colon != std::string_view::npos && colon + 1 < method && line[colon] == ':';
}

}  // namespace piccolo::programs
