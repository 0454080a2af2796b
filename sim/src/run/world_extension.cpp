#include "run/world_extension.hpp"

#include "piccolo/core/assert.hpp"
#include "piccolo/os/base_tree.hpp"

namespace piccolo::sim {
namespace {

const WorldExtension& default_extension() {
  static const WorldExtension none;
  return none;
}

}  // namespace

std::set<std::string> WorldInputs::withheld_files(const ChosenWorld&, const Project&,
                                                  const os::TreeIndex& read) const {
  constexpr std::string_view elf_magic = "\177ELF";
  std::set<std::string> paths;
  for (const auto& [path, content] : read.contents) {
    if (os::current_tree()->read(path, elf_magic.size()) != elf_magic) paths.insert(path);
  }
  return paths;
}

const WorldExtension& extension_of(const WorldDescription& world) {
  if (world.extension != nullptr) return *world.extension;
  if (!world.runs_programs) return default_extension();
  PICCOLO_ASSERT(&piccolo_program_file_extension != nullptr,
                 "`runs_programs` needs the library program_file: link piccolo::sim with CMake, or "
                 "put `-u piccolo_program_file_extension -lpiccolo_program_file` before it");
  return *piccolo_program_file_extension();
}

const FileFormat& format_of(const WorldDescription& world) { return extension_of(world); }

const FileFormat& linked_format() {
  if (&piccolo_program_file_extension == nullptr) return default_extension();
  return *piccolo_program_file_extension();
}

RunPolicy policy_of(const WorldDescription& world) { return extension_of(world).policy(); }

RunPolicy policy_of(const WorldDescription& world, const Scenario& scenario) {
  RunPolicy policy = policy_of(world);
  extension_of(world).fit_policy(scenario, policy);
  return policy;
}

}  // namespace piccolo::sim
