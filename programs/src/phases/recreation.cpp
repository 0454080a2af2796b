#include "recreation.hpp"

#include <filesystem>
#include <string>
#include <vector>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/posix/container.hpp"

namespace piccolo::programs {
namespace {

// The disk knows only those links of the tree that programs have followed.
std::string without_links(const os::BaseTree& tree, const std::filesystem::path& path) {
  if (auto resolved = tree.resolve(path)) return std::move(*resolved);
  if (!path.has_relative_path()) return path;
  return os::path_in(without_links(tree, path.parent_path()), path.filename().native());
}

}  // namespace

void allow_recreation(World& world, ProcessId node, const sim::ProgramSection& section,
                      const posix::Executable::Container* container) {
  if (!section.on.empty() || (container == nullptr && !section.stateless)) return;
  const os::BaseTreePtr tree =
      container == nullptr ? os::current_tree() : posix::tree_of(*container);
  std::vector<std::string> volumes;
  for (const sim::ProgramSection::Mount& mount : section.mounts) {
    if (mount.kind != sim::ProgramSection::Mount::Kind::tmpfs)
      volumes.push_back(without_links(*tree, mount.target));
  }
  world.allow_recreation(world.process_host(node), volumes);
  if (section.stateless) world.make_stateless(node);
}

}  // namespace piccolo::programs
