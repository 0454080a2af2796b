#pragma once

// What can be known of a container (executable.hpp) before it runs.

#include <memory>

#include "piccolo/posix/executable.hpp"

namespace piccolo::os {
class BaseTree;
}  // namespace piccolo::os

namespace piccolo::posix {

// The files with which it begins: its root, with its mounts. The tree is a view of the current base
// tree, and valid as long as that exists. Equal containers get the same one. Throws
// std::runtime_error with the reason if the root is not a directory, or if a mount is impossible.
std::shared_ptr<const os::BaseTree> tree_of(const Executable::Container& container);

}  // namespace piccolo::posix
