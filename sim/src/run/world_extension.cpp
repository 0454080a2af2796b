#include "run/world_extension.hpp"

#include <algorithm>

#include "piccolo/core/assert.hpp"

namespace piccolo::sim {
namespace {

const WorldExtension& default_extension() {
  static const WorldExtension none;
  return none;
}

}  // namespace

const WorldExtension& linked_extension() {
  if (&piccolo_program_file_extension == nullptr) return default_extension();
  return *piccolo_program_file_extension();
}

const WorldExtension& extension_of(const WorldDescription& world) {
  if (world.extension != nullptr) return *world.extension;
  if (!world.runs_programs) return default_extension();
  PICCOLO_ASSERT(&piccolo_program_file_extension != nullptr,
                 "`runs_programs` needs the library program_file: link piccolo::sim with CMake, or "
                 "put `-u piccolo_program_file_extension -lpiccolo_program_file` before it");
  return linked_extension();
}

std::vector<const WorldExtension*> extensions_of(std::span<const WorldDescription> worlds) {
  std::vector<const WorldExtension*> all;
  for (const WorldDescription& world : worlds) {
    const WorldExtension* const each = &extension_of(world);
    if (std::ranges::count(all, each) == 0) all.push_back(each);
  }
  return all;
}

}  // namespace piccolo::sim
