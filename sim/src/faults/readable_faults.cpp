#include "faults/readable_faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "faults/fault_values.hpp"
#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {
namespace {

// Removes the first word and the space after it from the text.
std::string_view take_first_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(word.size() + 1, text.size()));
  return word;
}

// Keeps three significant digits, and all digits before the decimal point.
std::string rounded_time(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  const auto time = read_time(text.substr(is_negative ? 1 : 0));
  if (!time) return std::string(text);
  constexpr std::int64_t second = 1'000'000'000;
  std::int64_t step = 1;
  while (time->count() / step >= 1000 && step < second) step *= 10;
  const std::int64_t rest = time->count() % step;
  const bool rounds_up = rest * 2 >= step && time->count() < INT64_MAX - step;
  const Duration rounded(time->count() - rest + (rounds_up ? step : 0));
  return format_duration(is_negative ? -rounded : rounded);
}

struct ReadableStart {
  std::string text;
  std::string_view rest;
};

std::optional<ReadableStart> readable_form(std::string_view form, std::string_view line) {
  std::vector<std::string> words;
  while (!form.empty()) {
    const FormWord part(take_first_word(form));
    const std::string_view word = take_first_word(line);
    if (!part.matches(word)) return std::nullopt;
    const std::string_view name = part.value;
    if (name == "pick" && part.before == "#") continue;  // it chooses a connection or a bit
    if (name == "for" || name == "by" || name == "step" || name == "jitter") {
      words.push_back(fmt::format("{}{}", rounded_time(part.value_in(word)), part.after));
    } else {
      words.emplace_back(word);
    }
  }
  if (line.starts_with("in files ")) {
    for (int count = 0; count < 3; ++count) words.emplace_back(take_first_word(line));
  }
  return ReadableStart{fmt::format("{}", fmt::join(words, " ")), line};
}

// Some forms begin with a shorter one, so the longest counts.
std::optional<ReadableStart> readable_start(std::string_view line) {
  std::optional<ReadableStart> best;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (kind == FaultKind::preempt) continue;  // its numbers say where it happened
    for (const std::string_view form : rules_of(kind).forms) {
      auto start = readable_form(form, line);
      if (start && (!best || start->rest.size() < best->rest.size())) best = std::move(start);
    }
  }
  return best;
}

// Removes the moment from the text. The name of a probe can contain parentheses.
std::string take_readable_moment(std::string_view& text) {
  if (text.empty() || text.starts_with('(')) return {};
  const std::size_t quote = text.substr(0, text.find(" (")).find('"');
  const std::size_t from = quote == std::string_view::npos ? 0 : text.find('"', quote + 1);
  std::string_view moment = text.substr(0, text.find(" (", from));
  text.remove_prefix(std::min(moment.size() + 1, text.size()));
  if (const std::string whose = fmt::format(" of {}", anyone_word); moment.ends_with(whose))
    moment.remove_suffix(whose.size());
  const std::string delay = rounded_time(take_first_word(moment));
  return fmt::format("; triggered {} {}", delay, moment);
}

// Removes the aim from the text. The line names the node that was hit, so only an aim that says
// something about that node is kept.
std::string take_readable_aim(std::string_view& text) {
  constexpr std::string_view opening = "(aimed at ";
  const std::size_t end = text.find(')');
  if (!text.starts_with(opening) || end == std::string_view::npos) return {};
  std::vector<std::string_view> aims;
  for (std::string_view rest = text.substr(opening.size(), end - opening.size()); !rest.empty();) {
    const std::string_view aim = take_first_word(rest);
    if (aim == "and" || aim == "all" || aim == anyone_word || aim == "any-client") continue;
    aims.push_back(aim == "busiest" ? "the busiest node" : aim);
  }
  text.remove_prefix(std::min(end + 2, text.size()));
  return aims.empty() ? "" : fmt::format(" (aimed at {})", fmt::join(aims, " and "));
}

// The length of the time at the beginning of a line of a report, with the two spaces after it, or
// 0.
std::size_t length_of_time(std::string_view line) {
  const std::size_t begin = std::min(line.find_first_not_of(' '), line.size());
  const std::size_t end = std::min(line.find_first_not_of("0123456789.", begin), line.size());
  return end > begin && line.substr(end).starts_with("  ") ? end + 2 : 0;
}

// A request without an answer quotes the fault that has hit it.
std::string with_readable_hit(std::string_view line) {
  constexpr std::string_view opening = "; hit by `";
  const std::size_t end = line.rfind("` at ");
  const std::size_t at = line.rfind(opening, end);
  if (end == std::string_view::npos || at == std::string_view::npos || at + opening.size() > end)
    return std::string(line);
  const std::size_t begin = at + opening.size();
  return fmt::format("{}{}{}", line.substr(0, begin),
                     readable_fault(line.substr(begin, end - begin)), line.substr(end));
}

}  // namespace

std::string readable_fault(std::string_view text) {
  const std::string_view ended = text.starts_with("ended: ") ? "ended: " : "";
  std::optional<ReadableStart> start = readable_start(text.substr(ended.size()));
  if (!start) return std::string(text);
  std::string_view rest = start->rest;
  const bool has_moment = rest.starts_with("at its ") || rest.starts_with("at the ") ||
                          rest.substr(std::min(rest.find(' '), rest.size())).starts_with(" after ");
  if (!has_moment && !rest.empty() && !rest.starts_with('(')) return std::string(text);
  const std::string moment = take_readable_moment(rest);
  const std::string aim = take_readable_aim(rest);
  return fmt::format("{}{}{}{}{}{}", ended, start->text, aim, moment, rest.empty() ? "" : " ",
                     rest);
}

std::string without_loss_number(std::string_view loss) {
  const std::size_t at = loss.find(" (#", loss.rfind('`') + 1);
  const std::size_t end = loss.find(')', at);
  if (end == std::string_view::npos) return std::string(loss);
  return fmt::format("{}{}", loss.substr(0, at), loss.substr(end + 1));
}

std::string readable_log_line(std::string_view line) {
  constexpr std::string_view label = "*     fault: ";
  const std::size_t time = length_of_time(line);
  std::string_view rest = line.substr(time);
  if (rest.starts_with(label)) {
    return std::string(line.substr(0, time + label.size())) +
           readable_fault(rest.substr(label.size()));
  }
  take_first_word(rest);
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  return rest.starts_with("power loss: ") ? without_loss_number(line) : std::string(line);
}

std::string readable_report(std::string_view report) {
  constexpr std::string_view label = "fault: ";
  std::string text;
  bool follows_fault = false;
  while (!report.empty()) {
    const std::string_view line = report.substr(0, report.find('\n'));
    const std::size_t time = length_of_time(line);
    const std::string_view rest = line.substr(time);
    const bool is_fault = time > 0 && rest.starts_with(label);
    follows_fault = is_fault || (follows_fault && time > 0 && rest.starts_with("  "));
    if (is_fault) {
      text.append(line, 0, time + label.size()).append(readable_fault(rest.substr(label.size())));
    } else {
      text +=
          follows_fault ? without_loss_number(line) : with_readable_hit(readable_log_line(line));
    }
    if (line.size() < report.size()) text += '\n';
    report.remove_prefix(std::min(line.size() + 1, report.size()));
  }
  return text;
}

}  // namespace piccolo
