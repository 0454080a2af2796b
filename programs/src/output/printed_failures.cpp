#include "printed_failures.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <set>
#include <utility>

#include "checks/fail_line.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

// Each reader gets the lines from one on. If that line begins a report, it returns the message.
using Rest = std::span<const std::string_view>;
using Reported = std::optional<std::string>;

// No report is longer, and the limit keeps the time linear.
constexpr std::size_t report_lines_max = 100;

Rest lines_while(Rest lines, const auto& belongs) {
  return {lines.begin(), std::ranges::find_if_not(lines, belongs)};
}

bool has_text(std::string_view line) { return !without_blanks(line).empty(); }

// What follows `path:line: ` and the marker.
std::optional<std::string_view> after_marker(std::string_view line, std::string_view marker) {
  const std::size_t at = line.find(marker);
  if (at == std::string_view::npos) return std::nullopt;
  const std::string_view place = line.substr(0, at);
  if (!is_source_place(place) && place != "unknown file") return std::nullopt;
  return line.substr(at + marker.size());
}

// Nothing marks the end of a report. A text that the test has added with `<<` follows its last
// line. It is not taken after a comparison, where it could as well be a line of the log.
Reported report_of_gtest(Rest lines) {
  if (after_marker(lines.front(), ": Failure") != "" || lines.size() < 2) return std::nullopt;
  const auto is_detail = [](std::string_view each) {
    return has_text(each) &&
           (begins_with_blank(each) || each.starts_with("Expected") || each.starts_with("Actual"));
  };
  std::size_t end = 2 + lines_while(lines.subspan(2), is_detail).size();
  const bool has_own_text = lines[1] == "Failed" || lines[1].starts_with("Value of: ");
  if (has_own_text && end < lines.size() && !lines[end].starts_with('[') &&
      !lines[end].ends_with(": Failure"))
    ++end;
  return as_message(lines.first(end).subspan(1));
}

Reported report_of_catch2(Rest lines) {
  if (!after_marker(lines.front(), ": FAILED:")) return std::nullopt;
  return message_of_catch2(lines_while(lines.subspan(1), has_text));
}

Reported report_of_doctest(Rest lines) {
  auto text = after_marker(lines.front(), ": ERROR: ");
  if (!text) text = after_marker(lines.front(), ": FATAL ERROR: ");
  if (!text) return std::nullopt;
  const Rest details = lines_while(lines.subspan(1), begins_with_blank);
  // An assertion begins with its source, which `values:` repeats without the names.
  if (!details.empty() && details.front().starts_with("  values: ")) return as_message(details);
  return as_message({&*text, 1}) + (details.empty() ? "" : " " + as_message(details));
}

// `pay.cpp(12): error: in "suite/case": check total == 7 has failed [14 != 7]`
Reported report_of_boost(Rest lines) {
  const std::string_view line = lines.front();
  const std::size_t marker =
      std::min(line.find("): error: in \""), line.find("): fatal error: in \""));
  const std::size_t end = line.find("\": ", marker);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view text = line.substr(end + 3);
  return as_message({&text, 1});
}

Reported report_of_assert(Rest lines) {
  const std::string_view line = lines.front();
  const std::size_t at = line.find("Assertion `");
  if (at == std::string_view::npos || !line.ends_with("' failed.")) return std::nullopt;
  const std::string_view text = line.substr(at);
  return as_message({&text, 1});
}

Reported report_of_uncaught(Rest lines) {
  if (!lines.front().starts_with("terminate called ")) return std::nullopt;
  const bool has_what = lines.size() > 1 && lines[1].starts_with("  what():");
  return as_message(lines.first(has_what ? 2 : 1));
}

Reported report_of_panic(Rest lines) {
  const auto is_start = [](std::string_view each) {
    return each.starts_with("thread '") && each.contains(" panicked at ");
  };
  if (!is_start(lines.front())) return std::nullopt;
  const Rest message = lines_while(lines.subspan(1), [&is_start](std::string_view each) {
    return has_text(each) && !is_start(each) && !each.starts_with("note: ") &&
           !each.starts_with("stack backtrace:");
  });
  return as_message(lines.first(1 + message.size()));
}

Reported report_of_script(Rest lines) {
  const std::string_view line = without_blanks(lines.front());
  // TAP's directives mark a failure that is expected.
  const std::string lower = line.starts_with("not ok ") ? sim::traffic::lower_case(line) : "";
  const bool is_of_tap = !lower.empty() && !lower.contains(" # todo") && !lower.contains(" # skip");
  if (!line.starts_with("FAIL: ") && !line.starts_with("FAILED: ") && !is_of_tap)
    return std::nullopt;
  return as_message(lines.first(1));
}

// "main" for the message "thread 'main' panicked at ..."; nothing for other messages.
std::optional<std::string_view> thread_of_panic(std::string_view message) {
  constexpr std::string_view start = "thread '";
  if (!message.starts_with(start)) return std::nullopt;
  message.remove_prefix(start.size());
  return message.substr(0, message.find('\''));
}

// Rust also prints a panic that the test catches, or that only ends a thread which the test does
// not need. An assertion is certain, and so is the last panic of the program or of a test's own
// thread. `cargo test` lists the names of those threads at its end, each on a line of its own.
void doubt_earlier_panics(const TextLines& lines, Messages& messages) {
  std::set<std::string_view> running{"main"};
  for (const std::string_view line : lines) running.insert(without_blanks(line));
  bool is_last = true;
  for (Message& each : messages | std::views::reverse) {
    const auto thread = thread_of_panic(each.text);
    if (!thread) continue;
    const bool has_ended_test = running.erase(*thread) > 0;
    each.is_certain = std::exchange(is_last, false) || has_ended_test ||
                      each.text.contains("assertion failed") || each.text.contains("assertion `");
  }
}

Messages reports_in(const TextLines& lines, std::span<Reported (*const)(Rest)> readers) {
  // Without doctest's heading, `client.cpp:12: ERROR: retrying` can as well be a line of a log.
  const bool is_of_doctest = std::ranges::any_of(lines, [](std::string_view each) {
    return each.starts_with("TEST CASE:") || each.starts_with("[doctest] ") ||
           each.ends_with(" is NOT correct!");
  });
  Messages messages;
  for (std::size_t at = 0; at < lines.size(); ++at) {
    const Rest rest = Rest(lines).subspan(at, std::min(lines.size() - at, report_lines_max));
    for (const auto read : readers) {
      Reported message = read(rest);
      if (!message) continue;
      messages.push_back({std::move(*message), read != &report_of_doctest || is_of_doctest});
      break;
    }
  }
  doubt_earlier_panics(lines, messages);
  return messages;
}

}  // namespace

Messages printed_failures(const TextLines& lines) {
  constexpr std::array readers{&report_of_gtest, &report_of_catch2, &report_of_doctest,
                               &report_of_boost, &report_of_assert, &report_of_uncaught,
                               &report_of_panic, &report_of_script};
  return reports_in(lines, readers);
}

Messages rust_panics(const TextLines& lines) {
  constexpr std::array readers{&report_of_panic};
  return reports_in(lines, readers);
}

// First comes the indented source of the assertion. In a JUnit file, its place is last.
std::string message_of_catch2(std::span<const std::string_view> lines) {
  if (!lines.empty() && lines.back().starts_with("at ")) lines = lines.first(lines.size() - 1);
  const auto rest = std::ranges::find_if_not(lines, begins_with_blank);
  return as_message(rest == lines.end() ? lines : std::span(rest, lines.end()));
}

}  // namespace piccolo::programs
