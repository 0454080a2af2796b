#pragma once

// The values of Compose files, each with its place. All errors are `sim::UsageError`s.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/toml.hpp"

namespace piccolo::compose {

inline constexpr std::size_t file_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t depth_max = 32;      // of values, variables, `extends` and `include`
inline constexpr std::size_t entries_max = 2000;  // of a list or mapping

// An unset variable is an error only where its text is used, so not in `labels`, for example.
struct Text {
  std::string text = {};
  std::string unset = {};              // the message about its first unset variable
  mutable bool was_looked_up = false;  // as a variable
};
using Variables = std::map<std::string, Text, std::less<>>;

struct Source {
  std::string name;                      // of the file, for messages
  std::string directory = {};            // absolute; where its relative paths begin
  const Variables* variables = nullptr;  // of its project
  bool is_outline = false;               // `${NAME:?}` is only an error where it is used, too
};

struct Place {
  const Source* source = nullptr;
  TextPosition at = {};

  std::string text() const;  // "compose.yaml:3:9"
  [[noreturn]] void fail(std::string_view problem) const;
};

struct Value {
  enum class Kind : std::uint8_t { null, scalar, list, mapping };
  enum class Tag : std::uint8_t { none, reset, override };

  Kind kind = Kind::null;
  Tag tag = Tag::none;
  bool is_plain = false;  // a scalar without quotes, which YAML may take for a number
  Place place = {};
  std::string key = {};  // the items of a list have that of the list
  Place key_place = {};
  Text scalar = {};
  std::vector<Value> items = {};

  // The entry of a mapping, or null.
  Value* entry(std::string_view name);
  // Likewise, but an entry without a value counts as absent. Fails for a scalar or a list.
  const Value* find(std::string_view name) const;
  // Follows the keys of "deploy.resources.limits".
  const Value* find_path(std::string_view path) const;

  // These fail for another kind of value. A null value has no items or entries.
  const std::string& text() const;
  bool flag() const;
  std::span<const Value> list() const;
  std::span<const Value> entries() const;

  // The same for an entry, which may be absent.
  std::string text_of(std::string_view name) const;
  bool flag_of(std::string_view name, bool by_default = false) const;
  std::span<const Value> list_of(std::string_view name) const;
  std::span<const Value> entries_of(std::string_view name) const;
  const Value& required(std::string_view name) const;

  // The text as an absolute path of the machine.
  std::string path() const;
  [[noreturn]] void fail_as_not(std::string_view expected) const;
};

// Limits what all files of a project expand to, through aliases, variables and `extends`.
class Budget {
 public:
  void charge(const Place& place, std::size_t values, std::size_t bytes);
  // For a copy of the value, at this depth.
  void charge_copy(const Place& place, const Value& value, std::size_t depth);

 private:
  std::size_t values_ = 0;
  std::size_t bytes_ = 0;
};

void check_depth(const Place& place, std::size_t depth);
void check_size(const Value& collection);

// Absolute, without `.`, `..` or a final slash. `directory` is absolute.
std::string path_from(std::string_view directory, std::string_view path);
// Relative to the working directory, if it is below that.
std::string shown_path(const std::string& absolute);

}  // namespace piccolo::compose
