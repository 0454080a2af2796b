#include "failed_cases.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "checks/fail_line.hpp"
#include "secrets/masking.hpp"
#include "secrets/secret_texts.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

using TextLines = std::vector<std::string_view>;

constexpr std::string_view decimal_digits = "0123456789";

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

// "dir/pay_test.cc:12"
bool is_source_place(std::string_view text) {
  const std::size_t colon = text.find_last_not_of(decimal_digits);
  if (colon == std::string_view::npos || colon + 1 == text.size() || text[colon] != ':')
    return false;
  constexpr std::array endings{".go", ".cc", ".cpp", ".cxx", ".h", ".hpp"};
  return std::ranges::any_of(
      endings, [file = text.substr(0, colon)](const char* each) { return file.ends_with(each); });
}

// Go does not mark which lines are errors, and which are logged. The last entry has usually ended
// the test.
std::optional<std::string> message_of_go(const TextLines& lines) {
  TextLines entry;
  std::size_t entry_indent = std::string_view::npos;
  for (const std::string_view line : lines) {
    if (line.starts_with("panic: ")) return as_message({&line, 1});
    const std::size_t indent = line.find_first_not_of(" \t");
    const std::string_view text = without_blanks(line);
    const std::string_view place = text.substr(0, text.find(' '));
    if (place.ends_with(':') && place.contains(".go:") &&
        is_source_place(place.substr(0, place.size() - 1))) {
      entry = {text.substr(place.size())};
      entry_indent = indent;
    } else if (indent <= entry_indent) {
      entry_indent = std::string_view::npos;
    } else if (!is_source_place(text) && !text.starts_with("Test: ")) {  // testify adds these
      entry.push_back(text);
    }
  }
  return entry.empty() ? std::nullopt : std::optional(as_message(entry));
}

// After "FAILED:" comes the indented source of the assertion, and its place is last.
std::string message_of_catch2(std::span<const std::string_view> lines) {
  lines = lines.subspan(1);
  if (!lines.empty() && lines.back().starts_with("at ")) lines = lines.first(lines.size() - 1);
  const auto rest =
      std::ranges::find_if(lines, [](std::string_view each) { return !each.starts_with(' '); });
  return as_message(rest == lines.end() ? lines : std::span(rest, lines.end()));
}

// pytest marks the lines of an exception with "E". The last one has ended the import of the module.
std::string message_of_collection(const TextLines& lines) {
  TextLines exception;
  bool was_marked = false;
  for (const std::string_view line : lines) {
    const bool is_marked = line.starts_with("E ");
    if (is_marked && !was_marked) exception.clear();
    if (is_marked) exception.push_back(line.substr(2));
    was_marked = is_marked;
  }
  return as_message(exception);
}

std::string message_of_case(const JunitFile::Failure& failure) {
  TextLines body = sim::fields_between(failure.body, "\n");
  std::erase_if(body, [](std::string_view each) { return without_blanks(each).empty(); });
  if (!body.empty() && without_blanks(body.front()) == "FAILED:") return message_of_catch2(body);
  if (failure.message == "collection failure") {
    if (std::string message = message_of_collection(body); !message.empty()) return message;
  }
  if (!failure.message.empty() && failure.message != "Failed") {
    TextLines lines = sim::fields_between(failure.message, "\n");
    if (lines.size() > 1 && is_source_place(lines.front()))
      lines.erase(lines.begin());  // GoogleTest
    // Java and Python's unittest only name the exception in `type`.
    const bool is_exception =
        failure.type.ends_with("Exception") || failure.type.ends_with("Error");
    return (is_exception && !failure.message.contains(failure.type) ? failure.type + ": " : "") +
           as_message(lines);
  }
  if (std::optional<std::string> message = message_of_go(body)) return std::move(*message);
  const auto is_frame = [](std::string_view each) {
    return !each.starts_with("at ") && without_blanks(each).starts_with("at ");
  };
  std::erase_if(body, [](std::string_view each) {
    return each.starts_with("=== ") || without_blanks(each).starts_with("--- FAIL");
  });
  return as_message({body.begin(), std::ranges::find_if(body, is_frame)});
}

}  // namespace

std::vector<FailedCase> failed_cases(const JunitFile& file) {
  std::set<std::string> names;
  for (const JunitFile::Failure& each : file.failures)
    names.insert(each.class_name + ' ' + each.name);
  std::vector<FailedCase> cases;
  for (const JunitFile::Failure& each : file.failures) {
    std::string message = message_of_case(each);
    // In Go, a test also fails because its subtest has.
    const std::string prefix = each.class_name + ' ' + each.name + '/';
    const auto child = names.lower_bound(prefix);
    if (each.message == "Failed" && !message.starts_with("panic: ") && child != names.end() &&
        child->starts_with(prefix))
      continue;
    cases.push_back({each.name, std::move(message), each.class_name});
  }
  return cases;
}

std::string message_pattern(std::string_view message) {
  constexpr std::size_t pattern_bytes_max = 300;
  const auto is_in_word = [](char c) { return sim::traffic::is_alphanumeric(c) || c == '-'; };
  std::string pattern;
  while (!message.empty() && pattern.size() < pattern_bytes_max) {
    const std::string_view word(
        message.begin(),
        std::max(std::ranges::find_if_not(message, is_in_word), message.begin() + 1));
    const bool is_status = word.size() == 3 && word >= "200" && word < "505" && word[1] == '0' &&
                           !pattern.ends_with('.');
    pattern +=
        is_status || word.find_first_of(decimal_digits) == std::string_view::npos ? word : "#";
    message.remove_prefix(word.size());
  }
  return pattern;
}

}  // namespace piccolo::programs
