#include "piccolo/config/old_keys.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace piccolo {
namespace {

void rename_in_section(TomlValue& section, const OldKey& key, Problems& problems) {
  if (!section.is_section()) return;
  const auto entry = std::ranges::find(section.items, key.old.name, &TomlValue::key);
  if (entry == section.items.end()) return;
  if (section.find(key.name) != nullptr) {
    problems.report(entry->key_at, fmt::format("`{0}` is the old name of `{1}`; keep only `{1}`",
                                               key.old.name, key.name));
  }
  entry->key = key.name;
}

}  // namespace

void rename_old_keys(TomlValue& root, std::span<const OldKey> keys, Problems& problems) {
  for (const OldKey& key : keys) {
    if (key.old.section.empty()) {
      rename_in_section(root, key, problems);
      continue;
    }
    for (TomlValue& entry : root.items) {
      if (entry.key == key.old.section) rename_in_section(entry, key, problems);
      if (fmt::format("[{}]", entry.key) != key.old.section) continue;
      for (TomlValue& each : entry.items) rename_in_section(each, key, problems);
    }
  }
}

}  // namespace piccolo
