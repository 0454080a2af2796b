#include "ruby_messages.hpp"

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

// A failed `raise_error` quotes a backtrace. Other lines can be those of a diff, which must stay.
bool ends_message_of_rspec(std::string_view line) {
  line = without_blanks(line);
  return line.starts_with(spelling_advice) || (line.starts_with("# ") && is_ruby_frame(line));
}

std::string without_source_code(std::span<const std::string_view> message) {
  TextLines lines;
  for (const std::string_view line : message) {
    if (is_line_of_carets(line) && lines.size() > 1) {
      lines.pop_back();
    } else {
      lines.push_back(without_quoted_additions(line));
    }
  }
  return as_message(lines);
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
  return without_source_code({first, end});
}

// The source code and the message are indented. The class and the backtrace are not.
std::optional<RspecError> rspec_error_in(std::string_view body) {
  constexpr std::string_view heading = "Failure/Error:";
  if (!body.starts_with(heading)) return std::nullopt;
  const TextLines lines = lines_in(body);
  const auto is_unindented = [](auto each) { return !each.empty() && !begins_with_blank(each); };
  auto first = lines.begin() + 1;
  auto end = std::find_if(first, lines.end(), is_unindented);
  std::string_view type;
  if (end != lines.end() && end->ends_with(':')) {
    type = end->substr(0, end->size() - 1);
    first = end + 1;
    end = std::find_if(first, lines.end(), is_unindented);
  } else if (lines.front() == heading) {  // the source code has several lines
    first = std::find_if(first, end, [](auto each) { return without_blanks(each).empty(); });
  }
  return RspecError{type, {first, end}};
}

// XML turns the line breaks of the `message` attribute into spaces, so only the body has the lines.
std::optional<std::string> message_of_rspec(std::string_view body) {
  const std::optional<RspecError> error = rspec_error_in(body);
  if (!error) return std::nullopt;
  const TextLines& lines = error->message;
  std::string message =
      without_source_code({lines.begin(), std::ranges::find_if(lines, ends_message_of_rspec)});
  if (message.empty() || message == as_message(lines)) return std::nullopt;
  return message;
}

bool is_ruby_frame(std::string_view line) noexcept {
  const std::size_t method = std::min(line.find(":in `"), line.find(":in '"));
  if (method == std::string_view::npos || !line.ends_with('\'')) return false;
  const std::size_t colon = line.substr(0, method).find_last_not_of("0123456789");
  return colon != std::string_view::npos && colon + 1 < method && line[colon] == ':';
}

}  // namespace piccolo::programs
