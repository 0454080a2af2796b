#include <algorithm>
#include <stdexcept>

#include "piccolo/os/rooted_tree.hpp"
#include "piccolo/posix/container.hpp"

namespace piccolo::posix {
namespace {

os::RootedTree::Mount in_tree(const Executable::Container::Mount& mount) {
  using Given = Executable::Container::Mount::Kind;
  using Shown = os::RootedTree::Mount::Kind;
  Shown kind = Shown::of_root;
  if (mount.kind == Given::tmpfs) kind = Shown::empty;
  if (mount.kind == Given::file) kind = Shown::file;
  if (mount.kind == Given::bind || (mount.kind == Given::shared && mount.source.starts_with('/')))
    kind = Shown::bind;
  const auto is_of_kernel = [](const std::string& path) {
    return os::is_within(path, "/proc") || os::is_within(path, "/sys") || path == "/dev";
  };
  const bool is_device =
      os::is_within(mount.source, "/dev") && !os::is_within(mount.source, "/dev/shm");
  if (is_of_kernel(mount.target) ||
      (kind == Shown::bind && (is_of_kernel(mount.source) || is_device))) {
    throw std::runtime_error("cannot mount at `" + mount.target +
                             "`: /dev, /proc and /sys are simulated; remove this mount");
  }
  return {kind, mount.source, mount.target, mount.permissions};
}

}  // namespace

os::BaseTreePtr tree_of(const Executable::Container& container) {
  struct Known {
    std::weak_ptr<const os::BaseTree> source;
    Executable::Container container;
    os::BaseTreePtr tree;
  };
  thread_local std::vector<Known> known;
  std::erase_if(known, [](const Known& each) { return each.source.expired(); });
  const os::BaseTreePtr& source = os::current_tree();
  const auto found = std::ranges::find_if(known, [&](const Known& each) {
    return each.source.lock() == source && each.container.root == container.root &&
           each.container.mounts == container.mounts;
  });
  if (found != known.end()) return found->tree;

  using Shown = os::RootedTree::Mount::Kind;
  // Docker adds these to each image.
  std::vector<os::RootedTree::Mount> mounts{{Shown::of_root, "", "/etc"},
                                            {Shown::file, "", "/.dockerenv", 0755}};
  for (const Executable::Container::Mount& each : container.mounts) mounts.push_back(in_tree(each));
  auto tree = std::make_shared<os::RootedTree>(source, container.root, std::move(mounts));
  known.push_back({source, container, tree});
  return tree;
}

}  // namespace piccolo::posix
