#include "scenario/aim_keys.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <ranges>
#include <utility>

#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"
#include "scenario/keys.hpp"

namespace piccolo::sim {
namespace {

// So that a fault with a pattern and a probe fits into `fault_line_max`.
constexpr std::size_t aim_text_max = 200;

std::optional<std::uint32_t> limit_in(std::string_view text) {
  std::uint32_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc() || stop != end || number > limit_max) return std::nullopt;
  return number;
}

// Without the blanks around each. An empty text has one empty item.
std::vector<std::string_view> comma_items(std::string_view text) {
  std::vector<std::string_view> items;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    std::string_view item = text.substr(begin, end - begin);
    item.remove_prefix(std::min(item.find_first_not_of(' '), item.size()));
    items.push_back(item.substr(0, item.find_last_not_of(' ') + 1));
    begin = end + 1;
  }
  return items;
}

const std::string* short_text(const ConfigValue& value) {
  const std::string* const text = plain_text(value);
  if (text == nullptr || (!text->empty() && text->size() <= aim_text_max)) return text;
  value.report(fmt::format("`{}` must have 1 to {} characters, {}", value.key(), aim_text_max,
                           value.for_example()));
  return nullptr;
}

}  // namespace

std::expected<std::vector<std::string>, std::string> parse_targets(std::string_view text) {
  constexpr std::size_t targets_max = 100;
  const std::vector<std::string_view> words = comma_items(text);
  if (words.size() > targets_max || std::ranges::any_of(words, &std::string_view::empty)) {
    return std::unexpected(
        fmt::format("`{}` is not a list of 1 to {} targets; use nodes, clients, all, a role or a "
                    "name, separated by commas",
                    printable(text), targets_max));
  }
  return std::vector<std::string>(words.begin(), words.end());
}

std::expected<std::uint32_t, std::string> parse_hosts_max(std::string_view text) {
  if (text == minority_word) return FaultProfile::minority;
  if (const auto count = limit_in(text); count && *count > 0) return *count;
  return std::unexpected(
      fmt::format("`{}` is not a number of hosts; use 1 or more, or minority", printable(text)));
}

std::optional<std::string> set_counts_max(std::string_view text, FaultProfile& profile) {
  for (const std::string_view item : comma_items(text)) {
    const std::size_t equals = item.find('=');
    const bool is_total = equals == std::string_view::npos;
    const auto count = limit_in(is_total ? item : item.substr(equals + 1));
    const auto kind = parse_fault_kind(item.substr(0, equals));
    if (!count || (!is_total && !kind)) {
      return fmt::format(
          "`{}` is not a limit; use a number such as 3, or a kind of fault and a "
          "number, such as power-loss=1",
          printable(item));
    }
    (kind ? profile.of(*kind).count_max : profile.count_max) = count;
  }
  return std::nullopt;
}

void read_targets(const ConfigValue& value, FaultAim& aim) {
  std::string text;
  if (value.value().type == TomlValue::Type::list) {
    for (const TomlValue& entry : value.value().items) {
      const std::string* const word = plain_text(entry, value);
      if (word == nullptr) return;
      text += (&entry == value.value().items.data() ? "" : ",") + *word;
    }
  } else if (const std::string* const words = plain_text(value)) {
    text = *words;
  } else {
    return;
  }
  auto targets = parse_targets(text);
  if (!targets) return value.report(targets.error());
  aim.targets = std::move(*targets);
}

void read_files(const ConfigValue& value, FaultAim& aim) {
  const std::string* const text = short_text(value);
  if (text == nullptr) return;
  if (text->find_first_of(" \t\"") != std::string::npos)
    return value.report("`files` is one pattern, without spaces or quotes; write `?` for these");
  aim.files = *text;
}

void read_probe(const ConfigValue& value, FaultAim& aim) {
  if (const std::string* const text = short_text(value)) aim.probe = *text;
}

void read_lasts(const ConfigValue& value, KindProfile& profile) {
  const std::string* const text = plain_text(value);
  if (text == nullptr) return;
  const std::string_view range = *text;
  const std::size_t dots = range.find("..");
  const auto shortest = parse_duration(range.substr(0, dots));
  const auto longest =
      parse_duration(dots == std::string_view::npos ? range : range.substr(dots + 2));
  if (!shortest || !longest || shortest->count() <= 0 || *longest < *shortest) {
    return value.report(
        fmt::format("`{}` is not a time above 0s, or a range of two from short to long, {}",
                    printable(range), value.for_example()));
  }
  profile.shortest = *shortest;
  profile.longest = *longest;
}

void read_hosts_max(const ConfigValue& value, FaultProfile& profile) {
  if (value.value().type != TomlValue::Type::string)
    return value.integer(profile.hosts_max, 1, limit_max);
  const auto count = parse_hosts_max(*value.string());
  if (!count) return value.report(count.error());
  profile.hosts_max = *count;
}

void read_count_max(const ConfigValue& value, std::optional<std::uint32_t>& count_max) {
  value.integer(count_max.emplace(0), 0, limit_max);
}

void check_keys_of_kind(const TomlValue& section, FaultKind kind, const KindProfile& profile,
                        Problems& problems) {
  for (const TomlValue& entry : section.items) {
    if (kind == FaultKind::upgrade && (entry.key == "rate" || entry.key == "targets")) {
      problems.report(entry.key_at,
                      fmt::format("upgrades have no `{}`: each node with `upgrade` can get one; "
                                  "use `max` to limit them",
                                  entry.key));
    }
    if (kind == FaultKind::preempt && entry.key != "max") {
      problems.report(
          entry.key_at,
          fmt::format("preemptions have no `{}`: each seed chooses them; use `max` to limit them",
                      printable(entry.key)));
      continue;
    }
    if (entry.key == "files" && !rules_of(kind).takes_files)
      problems.report(entry.key_at, complaint_about_files(kind));
    if (entry.key == "lasts" &&
        (kind == FaultKind::hup || kind == FaultKind::clock_step || kind == FaultKind::dead_flow))
      problems.report(entry.key_at, fmt::format("{} has no duration; remove `lasts`", section.key));
    if (entry.key != "form") continue;
    const std::vector<std::string> lines = fault_lines(kind);
    const auto fits = [&](const std::string& line) { return line.contains(profile.form); };
    if (std::ranges::any_of(lines, fits)) continue;
    problems.report(entry.at,
                    fmt::format("no line of {} contains `{}`; use a part of `{}`", section.key,
                                printable(profile.form), fmt::join(lines, "`, `")));
  }
}

}  // namespace piccolo::sim
