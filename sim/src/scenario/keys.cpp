#include "scenario/keys.hpp"

#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

const std::string* of_one_line(const TomlValue& value, const ConfigValue& key) {
  if (!has_control_characters(value.text)) return &value.text;
  key.problems().report(
      value.at,
      fmt::format("`{}` contains control characters: `{}`; write one line of plain text, {}",
                  key.key(), printable(value.text), key.for_example()));
  return nullptr;
}

}  // namespace

void report_stray(const TomlValue& entry, std::string_view section,
                  std::span<const std::string_view> names, Reading& reading) {
  if (!reading.problems.would_keep(entry.key_at)) return;
  if (!entry.is_section() && report_misplaced(entry, section, reading.known, reading.problems)) {
    return;
  }
  report_unknown(entry, entry.is_section() ? "section" : "key", names, reading.problems);
}

const std::string* plain_text(const ConfigValue& value) {
  if (value.string() == nullptr) return nullptr;
  return of_one_line(value.value(), value);
}

const std::string* plain_text(const TomlValue& entry, const ConfigValue& list) {
  if (entry.type == TomlValue::Type::string) return of_one_line(entry, list);
  list.problems().report(entry.at, fmt::format("`{}` must contain strings, not {}; {}", list.key(),
                                               with_article(entry.type), list.for_example()));
  return nullptr;
}

std::optional<std::size_t> one_of(const ConfigValue& value, std::span<const std::string_view> names,
                                  std::span<const std::string_view> old_names) {
  const std::string* const text = value.string();
  if (text == nullptr) return std::nullopt;
  if (const auto old = find_name(*text, old_names)) return *old;
  const auto found = find_name(*text, names);
  if (found) return *found;
  value.report(
      fmt::format("`{}` cannot be `{}`; {}", value.key(), printable(*text), found.error()));
  return std::nullopt;
}

}  // namespace piccolo::sim
