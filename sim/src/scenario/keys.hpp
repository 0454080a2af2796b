#pragma once

// Tables of the valid keys in each section, with the functions that read them.

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/sim/scenario_file.hpp"

namespace piccolo::sim {

template <class Target>
struct Key {
  std::string_view section;
  std::string_view name;
  std::string_view example;  // a valid value, as written in a file
  void (*read)(const ConfigValue& value, Target& into);
  // For help, as in `ScenarioKey`:
  std::string_view value;
  std::string_view by_default;
  std::string_view about;

  operator KnownKey() const noexcept { return {section, name}; }  // NOLINT(*-explicit-*)
  ScenarioKey for_help() const {
    return {std::string(section), std::string(name), std::string(value), std::string(by_default),
            std::string(about)};
  }
};

// The state of the reader, shared by all sections of a file.
struct Reading {
  std::string_view source_name;
  std::vector<KnownKey> known;  // keys of all sections, including the parameters of the world
  Problems problems;
};

// Reports an entry that is not valid in its section. `names`: the valid names.
void report_stray(const TomlValue& entry, std::string_view section,
                  std::span<const std::string_view> names, Reading& reading);

// Reads the entry if it is one of `keys`; otherwise returns false.
template <class Target>
bool read_key(const TomlValue& entry, std::span<const Key<Target>> keys, Target& into,
              Problems& problems) {
  const auto found = std::ranges::find(keys, entry.key, &Key<Target>::name);
  if (found == keys.end()) return false;
  found->read(ConfigValue(entry, found->name, found->example, problems), into);
  return true;
}

template <class Target>
std::vector<std::string_view> names_of(std::span<const Key<Target>> keys) {
  std::vector<std::string_view> names;
  for (const Key<Target>& key : keys) names.push_back(key.name);
  return names;
}

// The value if it is a string of one line. Reports other values and returns null.
const std::string* plain_text(const ConfigValue& value);
// The same for an entry of the list that the key holds.
const std::string* plain_text(const TomlValue& entry, const ConfigValue& list);
// The index of the value among `names`. Reports other values and returns nothing.
// `old_names`, in the same order, are accepted but not suggested.
std::optional<std::size_t> one_of(const ConfigValue& value, std::span<const std::string_view> names,
                                  std::span<const std::string_view> old_names = {});

}  // namespace piccolo::sim
