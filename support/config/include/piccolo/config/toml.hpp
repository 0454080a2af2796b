#pragma once

// Parses TOML into a tree of plain values with their positions. No input crashes it, however deeply
// nested, long or invalid.

#include <compare>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo {

// Both start at 1. Columns count characters, not bytes.
struct TextPosition {
  std::uint32_t line = 1;
  std::uint32_t column = 1;

  auto operator<=>(const TextPosition&) const = default;
};

struct TomlValue {
  enum class Type : std::uint8_t {
    section,
    list,
    string,
    integer,
    decimal,
    boolean,
    date,
    time,
    date_time,
  };

  Type type = Type::section;
  TextPosition at;  // of the value
  // Only for the entries of a section:
  std::string key;
  TextPosition key_at;
  // The value, as selected by `type`. A date is in `text`, as in RFC 3339. There is none for
  // decimals and times of day, because nothing uses them.
  std::string text;
  std::int64_t integer = 0;
  bool boolean = false;
  std::vector<TomlValue> items;  // the entries of a section are in the order of the text

  bool is_section() const noexcept { return type == Type::section; }
  // Finds an entry of a section. Null if there is none.
  const TomlValue* find(std::string_view name) const noexcept;
};

// "a section", "an integer"
std::string_view with_article(TomlValue::Type type) noexcept;

struct TextError {
  TextPosition at;
  std::string what;  // one line
};

// Returns the root section of a file, which may have any form that `clean_text` accepts. A key must
// not have more than `toml_key_parts_max` parts.
inline constexpr unsigned toml_key_parts_max = 8;
std::expected<TomlValue, TextError> parse_toml(std::string_view bytes);

}  // namespace piccolo
