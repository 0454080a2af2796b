#pragma once

// What a user calls a program: for an interpreter, that includes its script.

#include <string>
#include <string_view>

#include "image/elf_image.hpp"

namespace piccolo::posix {

// The first argument of a well-known interpreter that is not an option. Empty for other programs.
std::string_view script_of(const StartInfo& program);

// Without directories: "redis-server", "python3 client.py".
std::string program_name(const StartInfo& program);

}  // namespace piccolo::posix
