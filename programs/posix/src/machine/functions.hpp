#pragma once

// Where the functions of an executable or a library are. Its unwind tables (`.eh_frame`) and its
// symbols tell, and in a Go program the table of its runtime (`pclntab`). The rest is searched
// (unlisted_code.hpp).

#include <cstdint>
#include <vector>

#include "machine/code_origin.hpp"

namespace piccolo::posix {

struct FunctionRange {
  std::uint64_t begin = 0;        // of its first instruction, as an offset in the file
  std::uint64_t size = 0;         // 0: unknown
  bool has_landing_pads = false;  // code that only an exception reaches
  CodeOrigin origin = CodeOrigin::own;
  bool is_unlisted = false;  // it has only instructions, and may be a part of a function or several
};

struct Functions {
  std::vector<FunctionRange> all;  // in any order, and some more than once
  unsigned unknown_percent = 0;    // of the file's code, which is in none of them
};

// `file` is a descriptor; other files have no functions.
Functions functions_of(int file);

}  // namespace piccolo::posix
