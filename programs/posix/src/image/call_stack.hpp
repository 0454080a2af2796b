#pragma once

// The functions that a thread of a program is in, as text.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "machine/cpu.hpp"
#include "memory/address_space.hpp"

namespace piccolo::posix {

struct CallStack {
  // Innermost first, inlined ones included: "insert at cache.cpp:12", or "raise (libc.so.6)" for
  // libraries of the system and files without debug information.
  std::vector<std::string> functions;
  std::string place;        // the innermost one that is not in a library of the system
  std::string source_line;  // the same among those with a source line, outside of the libraries of
                            // Rust and Go
};

// Reads debug information from the files of the program, and from those that belong to them. It
// does not change the memory of the program, whose registers and stack may have any content.
CallStack call_stack(AddressSpace& memory, const CpuState& cpu);

// See goroutines.hpp. `address` is one of the program's code.
std::optional<std::uint64_t> offset_of_goroutine_id(AddressSpace& memory, std::uint64_t address);

// The name of a global variable. For other data, such as that in the heap, the address.
std::string name_of_data(AddressSpace& memory, std::uint64_t address);

}  // namespace piccolo::posix
