#include "command/command_extension.hpp"

#include <algorithm>

#include "run/world_extension.hpp"

namespace piccolo::sim {

const CommandExtension& commands_of(const WorldDescription& world) {
  static const CommandExtension none;
  const CommandExtension* const own = extension_of(world).commands();
  return own != nullptr ? *own : none;
}

std::vector<const CommandExtension*> commands_of(std::span<const WorldDescription> worlds) {
  std::vector<const CommandExtension*> all;
  for (const WorldDescription& world : worlds) {
    const CommandExtension* const each = &commands_of(world);
    if (std::ranges::count(all, each) == 0) all.push_back(each);
  }
  return all;
}

}  // namespace piccolo::sim
