#include "rspec_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checks/fail_line.hpp"
#include "message_lines.hpp"
#include "ruby_messages.hpp"

// The report nests its entries by indentation. Messages and source code are indented further than
// the content of their entry, so they cannot be mistaken for the lines that RSpec adds:
//
//   1) Store counts once
//      Got 1 failure and 1 other error:
//
//      1.1) Failure/Error: expect(db.incr("a")).to eq 1
//
//             expected: 1
//                  got: 2
//           # ./store_spec.rb:7:in `block (2 levels) in <top (required)>'
//
//      1.2) Failure/Error: db.flushdb
//
//           Redis::ConnectionError:
//             Connection lost (ECONNRESET)
//           # ./store_spec.rb:3:in `block (2 levels) in <top (required)>'

namespace piccolo::programs {
namespace {

using ReportLines = std::span<const std::string_view>;

struct ReportEntry {
  std::string_view heading;  // what follows its number
  std::size_t indent = 0;    // of its heading and its content
  ReportLines content;
};

// An empty line has the largest indentation, so it ends no entry.
std::size_t indent_of_report_line(std::string_view line) { return line.find_first_not_of(' '); }

std::vector<ReportEntry> numbered_entries(ReportLines lines, std::size_t indent) {
  constexpr std::string_view after_number = ") ";
  const auto is_outside = [indent](std::string_view each) {
    return indent_of_report_line(each) <= indent;
  };
  std::vector<ReportEntry> entries;
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    if (indent_of_report_line(*line) != indent) continue;
    const std::size_t number_end = line->find_first_not_of("0123456789.", indent);
    if (number_end == indent || number_end == std::string_view::npos ||
        !line->substr(number_end).starts_with(after_number))
      continue;
    const std::size_t heading = number_end + after_number.size();
    entries.push_back({line->substr(heading),
                       heading,
                       {line + 1, std::find_if(line + 1, lines.end(), is_outside)}});
  }
  return entries;
}

// The sum of the numbers in "Got 1 failure and 2 other errors:", or 0 for any other line.
std::size_t announced_errors(std::string_view heading) {
  const auto number_after = [heading](std::string_view words) {
    std::size_t number = 0;
    const std::string_view counts = heading.substr(0, heading.find(" from failure aggregation"));
    if (const std::size_t at = counts.find(words); at != std::string_view::npos)
      std::from_chars(counts.data() + at + words.size(), counts.data() + counts.size(), number);
    return number;
  };
  return heading.starts_with("Got ") ? number_after("Got ") + number_after(" and ") : 0;
}

// Its message and its body are laid out as those of a single error in a JUnit file.
std::optional<JunitFile::Failure> failure_of_entry(const ReportEntry& entry,
                                                   const JunitFile::Failure& wrapper) {
  JunitFile::Failure made = wrapper;
  made.wrapper = wrapper.type;
  made.body = entry.heading;
  for (std::string_view line : entry.content) {
    line.remove_prefix(std::min({entry.indent, indent_of_report_line(line), line.size()}));
    made.body.append("\n").append(line.substr(line.starts_with("# ") ? 2 : 0));
  }
  const std::optional<RspecError> error = rspec_error_in(made.body);
  if (!error) return std::nullopt;
  made.type = error->type;
  made.message = without_blanks(fmt::to_string(fmt::join(error->message, " ")));
  // Without a message, the whole body would be matched, including its source code.
  if (made.message.empty()) made.message = made.type;
  if (made.message.empty()) return std::nullopt;
  return made;
}

// Returns none if any of the errors is missing, or cannot be read.
std::vector<JunitFile::Failure> errors_of_example(const ReportEntry& example,
                                                  const JunitFile::Failure& wrapper) {
  constexpr std::size_t indent_max = 200;  // which limits the nesting, and so the time
  if (example.content.empty()) return {};
  const ReportEntry list{without_blanks(example.content.front()), example.indent,
                         example.content.subspan(1)};
  if (announced_errors(list.heading) == 0) return {};
  std::vector<JunitFile::Failure> errors;
  for (std::vector<ReportEntry> left{list}; !left.empty();) {
    const ReportEntry entry = left.back();
    left.pop_back();
    if (std::optional<JunitFile::Failure> error = failure_of_entry(entry, wrapper)) {
      errors.push_back(std::move(*error));
      continue;
    }
    const std::vector<ReportEntry> items = numbered_entries(entry.content, entry.indent);
    if (items.empty() || items.size() != announced_errors(entry.heading) ||
        entry.indent > indent_max)
      return {};
    left.insert(left.end(), items.rbegin(), items.rend());
  }
  return errors;
}

}  // namespace

// Since version 0.6.1, the formatter does record the list of an `aggregate_failures` block.
bool hides_rspec_errors(const JunitFile::Failure& failure) {
  return failure.message == failure.type && !failure.body.starts_with("Got ") &&
         (failure.type == "RSpec::Core::MultipleExceptionError" ||
          failure.type == "RSpec::Expectations::MultipleExpectationsNotMetError");
}

// Pending examples have numbered entries too, but under another heading.
void RspecReport::printed(std::string_view line) {
  constexpr std::size_t bytes_max = std::size_t{16} << 20U;
  if (!is_in_report_) {
    is_in_report_ = line == "Failures:";
    return;
  }
  is_too_long_ |= text_.size() > bytes_max;
  is_in_report_ = !line.starts_with("Finished in ");
  if (!is_too_long_) text_.append(without_colours(line)).append("\n");
}

// Examples can have the same name. They are in the same order in the file and in the report.
void RspecReport::reveal_errors(JunitFile& file) const {
  constexpr std::size_t indent_of_examples = 2;
  if (is_in_report_ || is_too_long_ || std::ranges::none_of(file.failures, hides_rspec_errors))
    return;
  struct Namesakes {
    std::vector<ReportEntry> entries;
    std::size_t failures = 0;
    std::size_t next = 0;
  };
  const TextLines lines = lines_in(text_);
  std::map<std::string, Namesakes> by_name;
  for (const ReportEntry& each : numbered_entries(lines, indent_of_examples))
    by_name[as_message({&each.heading, 1})].entries.push_back(each);
  const auto namesakes_of = [&by_name](std::string_view name) -> Namesakes& {
    return by_name[as_message({&name, 1})];
  };
  for (const JunitFile::Failure& each : file.failures) ++namesakes_of(each.name).failures;
  for (JunitFile::Failure& each : std::exchange(file.failures, {})) {
    Namesakes& namesakes = namesakes_of(each.name);
    const std::size_t position = namesakes.next++;
    std::vector<JunitFile::Failure> errors;
    if (hides_rspec_errors(each) && namesakes.entries.size() == namesakes.failures)
      errors = errors_of_example(namesakes.entries[position], each);
    if (errors.empty()) file.failures.push_back(std::move(each));
    std::ranges::move(errors, std::back_inserter(file.failures));
  }
}

}  // namespace piccolo::programs
