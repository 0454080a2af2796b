#pragma once

// What a new program finds on its stack (System V ABI for x86-64, "Initial Stack").

#include <cstdint>

#include "image/elf_image.hpp"
#include "memory/address_space.hpp"

namespace piccolo::posix {

// What the auxiliary vector says about the loaded files.
struct LoadedProgram {
  std::uint64_t headers = 0;  // address of the program headers
  std::uint64_t header_count = 0;
  std::uint64_t entry = 0;
  std::uint64_t interpreter_base = 0;
  bool has_executable_stack = false;
};

struct FirstStack {
  std::uint64_t pointer = 0;
  std::uint64_t random_at = 0;
};

// Maps and fills it. Throws std::runtime_error if the arguments do not fit.
FirstStack create_first_stack(AddressSpace& space, const StartInfo& info,
                              const LoadedProgram& program);

}  // namespace piccolo::posix
