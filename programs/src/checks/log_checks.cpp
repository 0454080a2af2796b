#include "log_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "check_line.hpp"
#include "piccolo/config/printable.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

// Calls `take` with each piece of text, and with the number of each `$N`. `$$` is one `$`.
template <class Text, class Group>
void for_each_part(std::string_view text, Text take_text, Group take_group) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = text[at] == '$' && at + 1 < text.size() ? text[at + 1] : '\0';
    const bool is_group = next >= '0' && next <= '9';
    is_group ? take_group(static_cast<std::size_t>(next - '0')) : take_text(text[at]);
    if (is_group || next == '$') ++at;
  }
}

std::string with_groups(std::string_view text, std::span<const std::string> groups) {
  std::string filled;
  for_each_part(
      text, [&](char each) { filled += each; }, [&](std::size_t n) { filled += groups[n]; });
  return filled;
}

std::string as_field(std::string_view text) {
  if (!text.empty() && text.find_first_of(" \t\r\"") == std::string_view::npos)
    return std::string(text);
  std::string field = "\"";
  for (const char each : text) field.append(each == '"' || each == '\\' ? "\\" : "") += each;
  return field + '"';
}

LoggedCheck fill(std::string_view check, std::span<const std::string> groups) {
  if (const std::optional<FailLine> failure = parse_fail_line(check)) {
    const std::string name =
        sim::cut_line(with_groups(failure->name, groups), check_name_bytes_max);
    return FailLine{name.empty() ? failure->name : name,
                    sim::cut_line(with_groups(failure->text, groups), 1000)};
  }
  const std::optional<std::vector<std::string>> fields = split_fields(check);
  if (!fields) return std::string(check);
  std::string text;
  for (const std::string& each : *fields)
    text.append(text.empty() ? "" : " ").append(as_field(with_groups(each, groups)));
  return text;
}

}  // namespace

std::string problem_with(const sim::ProgramSection::LogCheck& rule) {
  const std::size_t count = rule.pattern.group_count();
  std::size_t highest = 0;
  for_each_part(rule.check, [](char) {}, [&](std::size_t n) { highest = std::max(highest, n); });
  if (highest > count) {
    return fmt::format("`${}` is no group of the pattern, which has {}; add parentheses to it",
                       highest, count);
  }
  if (!rule.check.starts_with('@') || has_control_characters(rule.check))
    return "this is not a check; write one line such as `@agree leader $2 $1`";
  if (parse_fail_line(rule.check)) return {};
  const CheckRow* const row = find_check_row(rule.check);
  if (row != nullptr && row->lists_final_state)
    return fmt::format("only `final` can print `{}`; use another check", row->keyword);
  // What else a field must be depends on the line.
  if (row != nullptr && row->parse != nullptr && highest > 0) {
    const auto fields = split_fields(rule.check.substr(row->keyword.size()));
    if (fields && fields->size() >= row->form.fields_min) return {};
  }
  const auto parsed = parse_check_line(rule.check);
  return parsed ? "" : parsed.error();
}

std::optional<LoggedCheck> check_for(std::string_view line,
                                     const sim::ProgramSection::LogCheck& rule) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  const std::vector<std::string> groups = rule.pattern.groups_in(without_colours(line));
  if (groups.empty()) return std::nullopt;
  return fill(rule.check, groups);
}

}  // namespace piccolo::programs
