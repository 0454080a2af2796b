#pragma once

// Keys that have been renamed. Files with their old names keep working.

#include <span>
#include <string_view>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/config/toml.hpp"

namespace piccolo {

struct OldKey {
  KnownKey old;  // its section can also be a list of sections, whose name is then "[links]"
  std::string_view name;
};

// Gives the old keys in `root` their current names, so that readers only need to know those.
// Reports a key that is given under both names.
void rename_old_keys(TomlValue& root, std::span<const OldKey> keys, Problems& problems);

}  // namespace piccolo
