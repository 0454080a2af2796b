#pragma once

#include <string>
#include <string_view>

#include "fs/inode.hpp"

namespace piccolo::posix {

// Gives the first process of a program in a container its `Executable::user`, by the files as they
// are now. Returns the home directory. Throws std::runtime_error if there is no such user.
std::string log_in(const Caller& caller, std::string_view user);

}  // namespace piccolo::posix
