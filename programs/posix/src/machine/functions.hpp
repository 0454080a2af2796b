#pragma once

// Where the functions of an executable or a library are. Its unwind tables (`.eh_frame`) and its
// symbols tell, and in a Go program the table of its runtime (`pclntab`).

#include <cstdint>
#include <vector>

#include "machine/code_origin.hpp"

namespace piccolo::posix {

struct FunctionRange {
  std::uint64_t begin = 0;        // of its first instruction, as an offset in the file
  std::uint64_t size = 0;         // 0: unknown
  bool has_landing_pads = false;  // code that only an exception reaches
  CodeOrigin origin = CodeOrigin::own;
};

// In any order, and some more than once. `file` is a descriptor; other files have no functions.
std::vector<FunctionRange> functions_of(int file);

}  // namespace piccolo::posix
