#include "piccolo/config/toml.hpp"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <cstdlib>

#include "piccolo/config/printable.hpp"
#include "piccolo/config/text_input.hpp"
#include "toml_causes.hpp"
#include "toml_keys.hpp"

namespace piccolo {
namespace {

TextPosition position(const toml::source_region& where) {
  return {where.begin.line, where.begin.column};
}

TomlValue::Type type_of(const toml::node& node) {
  switch (node.type()) {
    case toml::node_type::array:
      return TomlValue::Type::list;
    case toml::node_type::string:
      return TomlValue::Type::string;
    case toml::node_type::integer:
      return TomlValue::Type::integer;
    case toml::node_type::floating_point:
      return TomlValue::Type::decimal;
    case toml::node_type::boolean:
      return TomlValue::Type::boolean;
    case toml::node_type::date:
      return TomlValue::Type::date;
    case toml::node_type::time:
      return TomlValue::Type::time;
    case toml::node_type::date_time:
      return TomlValue::Type::date_time;
    case toml::node_type::table:
    case toml::node_type::none:
      break;
  }
  return TomlValue::Type::section;
}

std::string text_of_date(const toml::date& date) {
  return fmt::format("{:04}-{:02}-{:02}", date.year, date.month, date.day);
}

std::string text_of_date(const toml::date_time& moment) {
  const toml::time& time = moment.time;
  std::string text = fmt::format("{}T{:02}:{:02}:{:02}", text_of_date(moment.date), time.hour,
                                 time.minute, time.second);
  if (time.nanosecond != 0) text += fmt::format(".{:09}", time.nanosecond);
  if (!moment.offset) return text;
  const int minutes = std::abs(moment.offset->minutes);
  return fmt::format("{}{}{:02}:{:02}", text, moment.offset->minutes < 0 ? '-' : '+', minutes / 60,
                     minutes % 60);
}

// Recursive. toml++ allows at most 256 levels of nested values, and `toml_key_parts_max` limits
// nested keys.
TomlValue converted(const toml::node& node) {
  TomlValue value;
  value.type = type_of(node);
  value.at = position(node.source());
  if (const auto* const text = node.as_string()) value.text = text->get();
  if (const auto* const date = node.as_date()) value.text = text_of_date(date->get());
  if (const auto* const moment = node.as_date_time()) value.text = text_of_date(moment->get());
  if (const auto* const integer = node.as_integer()) value.integer = integer->get();
  if (const auto* const boolean = node.as_boolean()) value.boolean = boolean->get();
  if (const auto* const list = node.as_array()) {
    for (const toml::node& item : *list) value.items.push_back(converted(item));
  }
  if (const auto* const table = node.as_table()) {
    for (const auto& [key, item] : *table) {
      TomlValue& entry = value.items.emplace_back(converted(item));
      entry.key = key.str();
      entry.key_at = position(key.source());
    }
    // toml++ sorts the entries by name.
    std::ranges::sort(value.items, {}, &TomlValue::key_at);
  }
  return value;
}

TextError syntax_error(std::string_view text, const toml::parse_error& error) {
  const TextPosition at = position(error.source());
  std::string what = printable(error.description(), 200);
  if (what.starts_with('E')) what[0] = 'e';
  if (what.contains("utf-8")) return {at, what + "; save the file as UTF-8"};
  if (what.contains("cannot redefine")) return {at, what + "; define it only once"};
  if (auto cause = detail::find_cause(text, at)) return *std::move(cause);
  if (detail::is_in_value(text, at)) {
    return {at, what + R"(; write a value as "some text", "500ms", 10, true or ["a", "b"])"};
  }
  return {at, what + "; write `[section]` lines, and `key = value` lines below them"};
}

std::unexpected<TextError> not_toml(const TextError& error) {
  return std::unexpected(TextError{error.at, "not valid TOML: " + error.what});
}

}  // namespace

const TomlValue* TomlValue::find(std::string_view name) const noexcept {
  if (!is_section()) return nullptr;
  const auto found = std::ranges::find(items, name, &TomlValue::key);
  return found == items.end() ? nullptr : &*found;
}

std::string_view with_article(TomlValue::Type type) noexcept {
  switch (type) {
    case TomlValue::Type::section:
      return "a section";
    case TomlValue::Type::list:
      return "a list";
    case TomlValue::Type::string:
      return "a string";
    case TomlValue::Type::integer:
      return "an integer";
    case TomlValue::Type::decimal:
      return "a floating-point number";
    case TomlValue::Type::boolean:
      return "true or false";
    case TomlValue::Type::date:
      return "a date";
    case TomlValue::Type::time:
      return "a time of day";
    case TomlValue::Type::date_time:
      return "a date and time";
  }
  return "nothing";
}

std::expected<TomlValue, TextError> parse_toml(std::string_view bytes) {
  const auto text = clean_text(bytes);
  if (!text) return not_toml({TextPosition(), text.error()});
  if (const auto deep = detail::find_deep_key(*text, toml_key_parts_max)) {
    return std::unexpected(
        TextError(*deep, fmt::format("a key has more than {} parts; write `[section]` lines, and "
                                     "`key = value` lines below them",
                                     toml_key_parts_max)));
  }
  try {
    return converted(toml::parse(std::string_view(*text)));
  } catch (const toml::parse_error& error) {
    return not_toml(syntax_error(*text, error));
  }
}

}  // namespace piccolo
