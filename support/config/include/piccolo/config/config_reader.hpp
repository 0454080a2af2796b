#pragma once

// For readers of TOML files. An error is one line, `file:line:column: problem; fix`. If there are
// several, the first one in the file is reported.

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/config/toml.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

// Keeps the problem with the first position in the text, regardless of the order of the reports.
class Problems {
 public:
  void report(TextPosition at, std::string what);
  // Whether a problem at this position would be kept. If not, its message need not be computed.
  bool would_keep(TextPosition at) const noexcept { return !first_ || at < first_->at; }
  // One line that begins with the position; empty if nothing was reported.
  std::optional<std::string> first(std::string_view source_name) const;

 private:
  std::optional<TextError> first_;
};

// "wan.toml:3:9"
std::string place(std::string_view source_name, TextPosition at);

// The value of one key. Each function stores the value, or reports a problem with it. The
// constructor's arguments must outlive this object.
class ConfigValue {
 public:
  // `example`: a valid value, as written in the file.
  ConfigValue(const TomlValue& value, std::string_view key, std::string_view example,
              Problems& problems)
      : value_(value), key_(key), example_(example), problems_(problems) {}

  const TomlValue& value() const noexcept { return value_; }
  std::string_view key() const noexcept { return key_; }
  Problems& problems() const noexcept { return problems_; }

  // Both limits are included.
  template <class Integer>
  void integer(Integer& into, std::int64_t low, std::int64_t high) const {
    if (const auto number = integer(low, high)) into = static_cast<Integer>(*number);
  }
  void boolean(bool& into) const;
  // Both limits are included; `limits` describes them: "0s to 24h".
  void duration(Duration& into, Duration low, Duration high, std::string_view limits) const;
  // Refuses control characters: they come from backslashes, as in "C:\temp\new".
  void path(std::string& into) const;
  // If the value is not a string, reports this and returns null. `expected` includes the article.
  const std::string* string(std::string_view expected = "a string") const;

  void report(std::string what) const { problems_.report(value_.at, std::move(what)); }
  void wrong_type(std::string_view expected) const;
  // "for example `retry = "2s"`"
  std::string for_example() const;

 private:
  std::optional<std::int64_t> integer(std::int64_t low, std::int64_t high) const;

  const TomlValue& value_;
  std::string_view key_;
  std::string_view example_;
  Problems& problems_;
};

// A key that a file may contain; `section` is empty for keys above all sections.
struct KnownKey {
  std::string_view section;
  std::string_view name;
};

// Reports an entry of section `here` that belongs in another section. Returns false if no other
// section has such a key.
bool report_misplaced(const TomlValue& entry, std::string_view here, std::span<const KnownKey> keys,
                      Problems& problems);
// Reports an unknown entry and suggests known names. `noun`: "key", "section".
void report_unknown(const TomlValue& entry, std::string_view noun,
                    std::span<const std::string_view> known, Problems& problems);
// Returns whether the entry is a section, and reports it if not.
bool require_section(const TomlValue& entry, Problems& problems);

}  // namespace piccolo
