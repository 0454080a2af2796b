#include "ruby_messages.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "checks/fail_line.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

// Ruby adds two things to the message of a NameError or TypeError: the line of source code with
// carets under it, and names that are spelled similarly. Both can look like an outage.
constexpr std::string_view spelling_advice = "Did you mean?";
constexpr std::string_view rspec_heading = "Failure/Error:";

// A failed comparison can quote an exception on either side of a diff.
std::string_view without_diff_sign(std::string_view line) {
  line = without_blanks(line);
  return line.starts_with('+') || line.starts_with('-') ? without_blanks(line.substr(1)) : line;
}

// A test can expect a text with the same words, but Ruby puts two spaces after them.
bool is_spelling_advice(std::string_view line) {
  const bool is_expected = without_blanks(line).starts_with('-');
  line = without_diff_sign(line);
  return line.starts_with(spelling_advice) &&
         (!is_expected || line.substr(spelling_advice.size()).starts_with("  "));
}

// If another message quotes the exception, any text can continue in the same line. But a single
// caret can also begin a regular expression.
bool is_line_of_carets(std::string_view line) {
  line = without_diff_sign(line);
  if (!line.starts_with('^')) return false;
  return line.size() == 1 ||
         (!sim::traffic::is_alphanumeric(line[1]) && !std::string_view("[(\\").contains(line[1]));
}

// `assert_raises` quotes the message of an exception in one line, with `\n` for its line breaks.
std::string_view without_quoted_additions(std::string_view line) {
  if (!line.starts_with("Message: <")) return line;
  line = line.substr(0, line.find("\\n" + std::string(spelling_advice)));
  const bool has_source = line.ends_with('^') || line.ends_with("^\">");
  return has_source ? line.substr(0, line.find("\\n\\n")) : line;
}

bool ends_ruby_message(std::string_view line) {
  return line == "---Backtrace---" || is_spelling_advice(line) || is_ruby_frame(line) ||
         is_stack_frame(line);
}

// A failed `raise_error` quotes a backtrace. Other lines can be those of a diff, which must stay.
bool ends_message_of_rspec(std::string_view line) {
  line = without_blanks(line);
  return is_spelling_advice(line) || (line.starts_with("# ") && is_ruby_frame(line));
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

bool is_blank_line(std::string_view line) { return without_blanks(line).empty(); }
bool is_unindented(std::string_view line) { return !line.empty() && !begins_with_blank(line); }
bool names_ruby_class(std::string_view line) {
  return line.ends_with(':') && (!line.contains(' ') || line == "(anonymous error class):");
}

// Source code that begins with this word is inside a block, and so has another indentation. RSpec
// indents the parts of a compound expectation by three more spaces.
bool begins_expectation(std::string_view line) {
  return line.starts_with("  expected") || line.starts_with("  Expected") ||
         line.starts_with("     expected");
}

// Empty lines separate the source code from the message, but both can have empty lines themselves.
// The last paragraph is certainly no source code, and most messages begin with "expected".
TextLines after_source_code(std::span<const std::string_view> lines) {
  auto first = lines.end();
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    if (line == lines.begin() || !is_blank_line(*std::prev(line)) || is_blank_line(*line)) continue;
    first = line;
    if (begins_expectation(*line)) break;
  }
  return {first, lines.end()};
}

// A test can add `extra_failure_lines` between the message and the backtrace. RSpec puts empty
// lines around them, whereas the last line of a message has at least its indentation. This returns
// where their last paragraph begins, or the end of `body` if there are none.
TextLines::const_iterator extra_lines_in(const TextLines& body) {
  auto line = std::ranges::find_if(
      body, [](std::string_view each) { return is_unindented(each) && is_ruby_frame(each); });
  if (line == body.begin() || line == body.end() || !std::prev(line)->empty()) return body.end();
  while (line != body.begin() && std::prev(line)->empty()) --line;
  while (line != body.begin() && !std::prev(line)->empty()) --line;
  return line == body.begin() ? body.end() : line;
}

TextLines first_paragraph(const TextLines& lines) {
  const auto first = std::ranges::find_if_not(lines, is_blank_line);
  return {first, std::find_if(first, lines.end(), is_blank_line)};
}

bool has_long_source(std::span<const std::string_view> body) {
  return body.front() == rspec_heading;
}

// The source code and the message are indented. The class and the backtrace are not.
RspecError rspec_error_in_lines(std::span<const std::string_view> body) {
  const auto first = body.begin() + 1;
  const auto end = std::find_if(first, body.end(), is_unindented);
  if (end != body.end() && names_ruby_class(*end) &&
      (has_long_source(body) || std::all_of(first, end, is_blank_line))) {
    return {end->substr(0, end->size() - 1),
            {end + 1, std::find_if(end + 1, body.end(), is_unindented)}};
  }
  return {{}, has_long_source(body) ? after_source_code({first, end}) : TextLines(first, end)};
}

// Unlike `as_message`, this compares texts of any length.
bool has_same_words(const TextLines& lines, std::string_view text) {
  const auto visible = std::views::filter([](char c) { return c != ' ' && c != '\n'; });
  return std::ranges::equal(lines | std::views::join | visible, text | visible);
}

// A library's own handlers can be further in, so the outermost handler is the one that got the
// cause of the exception.
bool was_raised_in_ensure(std::span<const std::string_view> lines) {
  bool is_ensure = false;
  for (const std::string_view line : lines | std::views::filter(is_ruby_frame)) {
    if (line.contains("`ensure in ")) is_ensure = true;
    if (line.contains("`rescue in ")) is_ensure = false;
  }
  return is_ensure;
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

// The extra lines can be empty, and the paragraph before them then belongs to the message.
std::optional<RspecError> rspec_error_in(std::string_view body) {
  if (!body.starts_with(rspec_heading)) return std::nullopt;
  const TextLines lines = lines_in(body);
  const auto extra_lines = extra_lines_in(lines);
  RspecError error = rspec_error_in_lines({lines.begin(), extra_lines});
  if (extra_lines == lines.end()) return error;
  if (error.type.empty() && std::ranges::all_of(error.message, is_blank_line)) {
    error = rspec_error_in_lines(lines);
  } else if (error.type.empty() && has_long_source(lines) &&
             !begins_expectation(error.message.front())) {
    return std::nullopt;  // this is either the message or the end of the source code
  }
  error.message = first_paragraph(error.message);
  return error;
}

// XML turns the line breaks of the `message` attribute into spaces, so only the body has the lines.
std::optional<std::string> message_of_rspec(std::string_view message, std::string_view body) {
  const std::optional<RspecError> error = rspec_error_in(body);
  if (!error || !has_same_words(error->message, message)) return std::nullopt;
  const TextLines& lines = error->message;
  std::string own =
      without_source_code({lines.begin(), std::ranges::find_if(lines, ends_message_of_rspec)});
  if (own.empty()) own = error->type;
  return own.empty() ? std::nullopt : std::optional(std::move(own));
}

// RSpec names the class of a cause unless it is its own. A `rescue` block may have dealt with the
// expectation, and since Ruby 3.4, a backtrace does not show the kind of block.
std::optional<Message> replaced_expectation(const TextLines& body) {
  if (body.empty() || !body.front().starts_with(rspec_heading)) return std::nullopt;
  const auto heading = std::ranges::find(body, "--- Caused by: ---");
  if (heading == body.end()) return std::nullopt;
  const auto end = std::find_if(heading + 1, body.end(), [](std::string_view each) {
    return is_unindented(each) || is_ruby_frame(each);
  });
  if (end == heading + 1) return std::nullopt;
  return Message{without_source_code({heading + 1, end}),
                 was_raised_in_ensure({body.begin(), heading})};
}

bool is_ruby_frame(std::string_view line) noexcept {
  const std::size_t method = std::min(line.find(":in `"), line.find(":in '"));
  if (method == std::string_view::npos || !line.ends_with('\'')) return false;
  const std::size_t colon = line.substr(0, method).find_last_not_of("0123456789");
  return colon != std::string_view::npos && colon + 1 < method && line[colon] == ':';
}

}  // namespace piccolo::programs
