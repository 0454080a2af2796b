#pragma once

// What can be known of a container (executable.hpp) before it runs.

#include <memory>
#include <string>
#include <string_view>

#include "piccolo/posix/executable.hpp"

namespace piccolo::os {
class BaseTree;
}  // namespace piccolo::os

namespace piccolo::posix {

// The files with which it begins: its root, with its mounts. The tree is a view of the current base
// tree, and valid as long as that exists. Equal containers get the same one. Throws
// std::runtime_error with the reason if the root is not a directory, or if a mount is impossible.
std::shared_ptr<const os::BaseTree> tree_of(const Executable::Container& container);

// Why no program can start in it with this `Executable::user`; empty if one can.
std::string problem_with_user(const Executable::Container& container, std::string_view user);

}  // namespace piccolo::posix
