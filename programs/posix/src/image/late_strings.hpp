#pragma once

// The arguments of a program, and PICCOLO_HOST, PICCOLO_INDEX and PICCOLO_SEED, differ between its
// starts. The dynamic linker reads none of them but the program's name, so it makes the same memory
// for all of them, and they are written afterwards.

#include <cstdint>
#include <string>
#include <vector>

#include "image/elf_image.hpp"

namespace piccolo::posix {

// These have null bytes in place of the late strings: as many as each argument has, and enough for
// any value of the variables.
std::vector<std::string> without_late_arguments(std::vector<std::string> arguments);
std::vector<std::string> without_late_values(std::vector<std::string> environment);

// `address` is that of the first argument. The memory must be moved in.
void write_late_strings(std::uint64_t address, const StartInfo& program) noexcept;

}  // namespace piccolo::posix
