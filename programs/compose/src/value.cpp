#include "value.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::compose {

std::string Place::text() const { return piccolo::place(one_line(source->name), at); }

void Place::fail(std::string_view problem) const {
  throw sim::UsageError(text() + ": " + one_line(problem));
}

Value* Value::entry(std::string_view name) {
  const auto found = std::ranges::find(items, name, &Value::key);
  return kind != Kind::mapping || found == items.end() ? nullptr : &*found;
}

const Value* Value::find(std::string_view name) const {
  const std::span<const Value> all = entries();
  const auto found = std::ranges::find(all, name, &Value::key);
  return found == all.end() || found->kind == Kind::null ? nullptr : &*found;
}

const Value* Value::find_path(std::string_view path) const {
  const std::size_t dot = path.find('.');
  const Value* const first = find(path.substr(0, dot));
  if (first == nullptr || dot == std::string_view::npos) return first;
  return first->find_path(path.substr(dot + 1));
}

const std::string& Value::text() const {
  if (kind != Kind::scalar) fail_as_not("a string");
  if (!scalar.unset.empty()) throw sim::UsageError(scalar.unset);
  return scalar.text;
}

bool Value::flag() const {
  if (kind != Kind::scalar) fail_as_not("`true` or `false`");
  std::string word = text();
  for (char& each : word) each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word == "false" || word == "no" || word == "n" || word == "off") return false;
  fail_as_not("`true` or `false`");
}

std::span<const Value> Value::list() const {
  if (kind != Kind::list && kind != Kind::null) fail_as_not("a list, with `- ` before each item");
  return items;
}

std::span<const Value> Value::entries() const {
  if (kind != Kind::mapping && kind != Kind::null) fail_as_not("a mapping of `key: value`");
  return items;
}

std::string Value::text_of(std::string_view name) const {
  const Value* const found = find(name);
  return found != nullptr ? found->text() : "";
}

bool Value::flag_of(std::string_view name, bool by_default) const {
  const Value* const found = find(name);
  return found != nullptr ? found->flag() : by_default;
}

std::span<const Value> Value::list_of(std::string_view name) const {
  const Value* const found = find(name);
  return found != nullptr ? found->list() : std::span<const Value>();
}

std::span<const Value> Value::entries_of(std::string_view name) const {
  const Value* const found = find(name);
  return found != nullptr ? found->entries() : std::span<const Value>();
}

const Value& Value::required(std::string_view name) const {
  const Value* const found = find(name);
  if (found == nullptr) place.fail(fmt::format("`{}` has no `{}`; add it", printable(key), name));
  return *found;
}

std::string Value::path() const {
  const std::string& written = text();
  if (written.empty()) fail_as_not("a path");
  const Variables& variables = *place.source->variables;
  if (written != "~" && !written.starts_with("~/"))
    return path_from(place.source->directory, written);
  const auto home = variables.find("HOME");
  if (home == variables.end()) place.fail("`~` needs the variable `HOME`; set it");
  return path_from(place.source->directory, home->second.text + written.substr(1));
}

void Value::fail_as_not(std::string_view expected) const {
  std::string is = kind == Kind::list ? "a list" : "a mapping";
  if (kind == Kind::scalar) is = "`" + printable(scalar.text) + "`";
  if (kind == Kind::null || (kind == Kind::scalar && scalar.text.empty())) is = "nothing";
  const bool lacks_quotes = kind == Kind::mapping && expected == "a string";
  place.fail(fmt::format("{} has {}; write {}{}",
                         key.empty() ? "the file" : "`" + printable(key) + "`", is, expected,
                         lacks_quotes ? ", in quotes if it contains `: `" : ""));
}

void Budget::charge(const Place& place, std::size_t values, std::size_t bytes) {
  constexpr std::size_t values_max = 100'000;
  constexpr std::size_t bytes_max = std::size_t{16} << 20U;
  values_ += values;
  bytes_ += bytes;
  if (values_ <= values_max && bytes_ <= bytes_max) return;
  place.fail(fmt::format(
      "with their aliases, variables and `extends`, the files have more than {}; repeat less",
      values_ > values_max ? "100,000 values" : "16 MiB of text"));
}

void Budget::charge_copy(const Place& place, const Value& value, std::size_t depth) {
  check_depth(place, depth);
  charge(place, 1, value.key.size() + value.scalar.text.size() + value.scalar.unset.size());
  for (const Value& each : value.items) charge_copy(place, each, depth + 1);
}

void check_depth(const Place& place, std::size_t depth) {
  if (depth > depth_max)
    place.fail(fmt::format("this is nested more than {} levels deep; nest less", depth_max));
}

void check_size(const Value& collection) {
  if (collection.items.size() > entries_max)
    collection.place.fail(fmt::format("this has more than {} entries; remove some", entries_max));
}

std::string path_from(std::string_view directory, std::string_view path) {
  std::string normal = (std::filesystem::path(directory) / path).lexically_normal();
  while (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  while (normal.starts_with("//")) normal.erase(0, 1);
  return normal;
}

std::string shown_path(const std::string& absolute) {
  const std::filesystem::path here = std::filesystem::current_path();
  if (here == "/" || !os::is_within(absolute, here.native())) return absolute;
  return std::filesystem::path(absolute).lexically_relative(here);
}

}  // namespace piccolo::compose
