#include "failed_cases.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <span>
#include <stdexcept>
#include <utility>

#include "checks/fail_line.hpp"
#include "message_lines.hpp"
#include "piccolo/config/pattern.hpp"
#include "printed_failures.hpp"
#include "python_tracebacks.hpp"
#include "ruby_messages.hpp"
#include "secrets/secret_texts.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view decimal_digits = "0123456789";

// What a Go test has logged, up to its panic. Each entry begins with its place in the source.
std::vector<std::string> entries_of_go(const TextLines& lines) {
  std::vector<TextLines> entries;
  std::size_t entry_indent = std::string_view::npos;
  for (const std::string_view line : lines) {
    if (line.starts_with("panic: ")) {
      entries.push_back({line});
      break;
    }
    const std::size_t indent = line.find_first_not_of(" \t");
    const std::string_view text = without_blanks(line);
    const std::string_view place = text.substr(0, text.find(' '));
    if (place.ends_with(':') && place.contains(".go:") &&
        is_source_place(place.substr(0, place.size() - 1))) {
      entries.push_back({text.substr(place.size())});
      entry_indent = indent;
    } else if (indent <= entry_indent) {
      entry_indent = std::string_view::npos;
    } else if (!is_source_place(text) && !text.starts_with("Test: ")) {  // testify adds these
      entries.back().push_back(text);
    }
  }
  std::vector<std::string> messages;
  messages.reserve(entries.size());
  for (const TextLines& entry : entries) messages.push_back(as_message(entry));
  return messages;
}

// Go does not mark which entries are errors, except for a panic. Those of testify are known by
// their form.
bool is_error_of_go(std::string_view entry) {
  return entry.starts_with("Error Trace:") || entry.starts_with("panic: ");
}

// "got 14, want 7" is the conventional form of an error, but a test also logs its progress so.
bool is_comparison(const std::string& entry) {
  const std::string lower = sim::traffic::lower_case(entry);
  const TextLines words = sim::fields_between(lower, " ,;:()");
  const auto has_any = [&words](std::initializer_list<std::string_view> wanted) {
    return std::ranges::find_first_of(words, wanted) != words.end();
  };
  return has_any({"want", "wanted", "expect", "expected"}) &&
         has_any({"got", "but", "have", "actual", "received", "="});
}

// For an entry that has not ended its test.
void add_entry_of_go(std::string entry, Messages& to) {
  const bool is_error = is_error_of_go(entry);
  if (is_error || is_comparison(entry)) to.push_back({std::move(entry), is_error});
}

// "Multiple Failures (2 failures)" of JUnit 5 and AssertJ, and the like of TestNG, NUnit and RSpec.
bool is_heading_of_failures(std::string_view line) {
  line = without_blanks(line);
  return line.ends_with(" failures)") || line.ends_with(" failure)") ||
         line.ends_with(" assertions failed:") || line.ends_with(" asserts failed:") ||
         line.contains("Multiple failures or warnings in test") ||
         (line.starts_with("Got ") && line.contains(" failure") && line.ends_with(':'));
}

// Whether the heading is that of a test framework. Any error can end with "(3 failures)", and then
// list the tries of a request.
bool is_heading_of_framework(std::string_view line, std::string_view type) {
  const auto has_any = [](std::string_view text, std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(parts,
                               [text](std::string_view each) { return text.contains(each); });
  };
  const std::initializer_list<std::string_view> classes{"MultipleFailures", "MultiCauseException",
                                                        "MultipleExpectationsNotMetError"};
  return has_any(type, classes) || has_any(line, classes) ||
         has_any(line, {"Multiple Failures", "Multiple failures", " assertions failed:",
                        " asserts failed:", " failures:", " other error", " failure aggregation"});
}

// "1) ", "1.2) " or "-- failure 1 --"
bool is_numbered_item(std::string_view line) {
  line = without_blanks(line);
  const std::size_t end = line.find_first_not_of("0123456789.");
  return line.starts_with("-- failure ") ||
         (end != 0 && end != std::string_view::npos && line.substr(end).starts_with(") "));
}

// The items of a message that lists several failures. Without numbers, each is indented.
Messages listed_failures(std::span<const std::string_view> lines, std::string_view type) {
  constexpr std::size_t heading_within = 3;
  const auto start = lines.first(std::min(lines.size(), heading_within));
  const auto heading = std::ranges::find_if(start, is_heading_of_failures);
  if (heading == start.end()) return {};
  const bool is_certain = is_heading_of_framework(*heading, type);
  lines = lines.subspan(static_cast<std::size_t>(heading - start.begin()) + 1);
  const bool is_numbered = std::ranges::any_of(lines, is_numbered_item);
  const auto begins_item = is_numbered ? &is_numbered_item : &begins_with_blank;
  Messages items;
  for (auto item = std::ranges::find_if(lines, begins_item); item != lines.end();) {
    const auto end = std::find_if(item + 1, lines.end(), begins_item);
    items.push_back({as_message({item, end}), is_certain});
    item = end;
  }
  return items;
}

// JUnit 5 adds the failure of an `@AfterEach` to that of the test. Libraries also use suppressed
// exceptions for the details of one error, so only assertions count. A library's own class can have
// "Assertion" in its name too, but those of Java's test frameworks are not exceptions.
void add_suppressed_assertions(const TextLines& body, Messages& to) {
  constexpr std::string_view label = "Suppressed: ";
  for (std::string_view line : body) {
    line = without_blanks(line);
    if (!line.starts_with(label)) continue;
    line.remove_prefix(label.size());
    const std::string_view type = line.substr(0, line.find(':'));
    if (type.contains("Assert") || type.ends_with("ComparisonFailure"))
      to.push_back({as_message({&line, 1}), !type.ends_with("Exception")});
  }
}

TextLines lines_with_text(std::string_view text) {
  TextLines lines = lines_in(text);
  std::erase_if(lines, [](std::string_view each) { return without_blanks(each).empty(); });
  return lines;
}

bool has_own_message(const JunitFile::Failure& failure) {
  return !failure.message.empty() && failure.message != "Failed";
}

// Java and Python's unittest only name the exception in `type`.
std::string with_type(const JunitFile::Failure& failure, const std::string& message) {
  const bool is_exception = failure.type.ends_with("Exception") || failure.type.ends_with("Error");
  return is_exception && !failure.message.contains(failure.type) ? failure.type + ": " + message
                                                                 : message;
}

// The message with which the case has ended.
std::string last_message(const JunitFile::Failure& failure, TextLines body) {
  if (!body.empty() && without_blanks(body.front()) == "FAILED:")
    return message_of_catch2(std::span(body).subspan(1));
  if (failure.message == "collection failure") {
    if (std::string message = marked_exception(body); !message.empty()) return message;
  }
  if (has_own_message(failure)) {
    TextLines lines = sim::fields_between(failure.message, "\n");
    if (lines.size() > 1 && is_source_place(lines.front()))
      lines.erase(lines.begin());  // GoogleTest
    return with_type(failure, as_message(lines));
  }
  if (auto entries = entries_of_go(body); !entries.empty()) return std::move(entries.back());
  std::erase_if(body, [](std::string_view each) {
    return each.starts_with("=== ") || without_blanks(each).starts_with("--- FAIL");
  });
  return as_message({body.begin(), std::ranges::find_if(body, is_stack_frame)});
}

bool has_certain(const Messages& messages) {
  return std::ranges::any_of(messages, &Message::is_certain);
}

// Without a report of a framework, the last line is the message, as for a command without
// `results`.
Messages failures_in_ctest_output(const JunitFile::Failure& failure,
                                  const std::string& own_message) {
  const TextLines lines = lines_in(*failure.output);
  Messages messages = printed_failures(lines);
  if (own_message == "Timeout") messages.push_back({own_message});
  if (has_certain(messages)) return messages;
  const TextLines printed = lines_with_text(*failure.output);
  if (printed.empty()) return {{own_message}};
  std::ranges::move(python_failures(printed, as_message(std::span(printed).last(1))),
                    std::back_inserter(messages));
  return messages;
}

// Whether CTest's FAIL_REGULAR_EXPRESSION, with which its message ends, matches one of `messages`.
bool is_explained_by(std::string_view expression, const Messages& messages) {
  const auto pattern = Pattern::parse(expression.substr(0, expression.rfind(']')));
  try {
    return pattern && std::ranges::any_of(
                          messages, [&](const Message& each) { return pattern->is_in(each.text); });
  } catch (const std::runtime_error&) {
    return false;
  }
}

// CTest's own message says how the program has ended. An outage explains an abort, which follows an
// uncaught exception, and a missing PASS_REGULAR_EXPRESSION. It does not explain a crash.
Messages failures_of_ctest(const JunitFile::Failure& failure, const std::string& own_message) {
  constexpr std::string_view forbidden_output = "Error regular expression found in output. Regex=[";
  Messages messages = failures_in_ctest_output(failure, own_message);
  if (own_message.empty() || own_message.ends_with(" aborted") ||
      own_message.starts_with("Required regular expression not found") ||
      std::ranges::count(messages, own_message, &Message::text) > 0)
    return messages;
  if (!own_message.starts_with(forbidden_output)) {
    messages.push_back({own_message});
  } else if (!is_explained_by(own_message.substr(forbidden_output.size()), messages)) {
    messages.push_back({own_message, false});
  }
  return messages;
}

// The sentence begins with "[This part" or "The rest", depending on CTest's version.
bool has_cut_output(const JunitFile::Failure& failure) {
  return failure.is_of_ctest &&
         failure.output->contains(" of the test output was removed since it exceeds the threshold");
}

// The messages of all failures that one element reports, in their order.
Messages failures_in(const JunitFile::Failure& failure, const TextLines& body,
                     const std::string& last) {
  if (failure.is_of_ctest) return failures_of_ctest(failure, last);
  Messages messages =
      listed_failures({body.begin(), std::ranges::find_if(body, is_stack_frame)}, failure.type);
  if (messages.empty()) messages = listed_failures(lines_with_text(failure.message), failure.type);
  if (messages.empty() && last.starts_with("thread '")) messages = rust_panics(body);
  if (has_certain(messages)) return messages;
  if (auto entries = entries_of_go(body); !entries.empty() && !has_own_message(failure)) {
    entries.pop_back();
    for (std::string& entry : entries) add_entry_of_go(std::move(entry), messages);
  }
  if (auto expectation = replaced_expectation(body)) messages.push_back(std::move(*expectation));
  std::ranges::move(python_failures(body, last), std::back_inserter(messages));
  add_suppressed_assertions(body, messages);
  return messages;
}

}  // namespace

std::vector<FailedCase> failed_cases(const JunitFile& file) {
  std::set<std::string> names;
  for (const JunitFile::Failure& each : file.failures)
    names.insert(each.class_name + ' ' + each.name);
  std::vector<FailedCase> cases;
  for (const JunitFile::Failure& each : file.failures) {
    const TextLines body = lines_with_text(each.body);
    const std::string last = last_message(each, body);
    Messages messages = failures_in(each, body, last);
    // In Go, a test also fails because its subtest has.
    const std::string prefix = each.class_name + ' ' + each.name + '/';
    const auto child = names.lower_bound(prefix);
    if (each.message == "Failed" && !each.is_of_ctest && child != names.end() &&
        child->starts_with(prefix)) {
      for (Message& message : std::exchange(messages, {}))
        add_entry_of_go(std::move(message.text), messages);
    }
    // Except for a timeout, CTest's message summarises the output, even if it is also a failure.
    const bool is_replaced = (each.is_of_ctest && last != "Timeout") ||
                             std::ranges::count(messages, last, &Message::text) == 0;
    const bool is_cut = has_cut_output(each);
    const std::optional<std::string> whole = completed_message(each.message, body);
    const std::optional<std::string> ruby =
        whole ? whole : message_of_rspec(each.message, each.body);
    for (Message& message : messages) {
      FailedCase& failed = cases.emplace_back(
          FailedCase{each.name, std::move(message.text), each.class_name, &each,
                     is_replaced ? std::optional(last) : std::nullopt, message.is_certain});
      failed.has_cut_output = is_cut;
      if (ruby && failed.message == last) {
        failed.summary = std::exchange(failed.message, with_type(each, *ruby));
        failed.is_completed = whole.has_value();
      }
      if (!each.wrapper.empty()) {
        failed.summary = each.wrapper;
        failed.is_completed = true;
      }
    }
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
