#pragma once

// The names that an executable or a library shares with others.

#include <cstdint>
#include <functional>
#include <string_view>

namespace piccolo::posix {

struct DynamicSymbol {
  std::string_view name;
  bool is_defined = false;  // here, and not only used
  bool is_function = false;
  std::uint64_t entry = 0;   // offset of the Elf64_Sym in the file
  std::uint64_t offset = 0;  // of what it names, from the beginning of the file in memory
};

// `file` is a descriptor. Other files have no symbols.
void for_each_dynamic_symbol(int file, const std::function<void(const DynamicSymbol&)>& use);

// Whether the program was compiled with -fsanitize=thread.
bool has_thread_sanitizer(int file);

}  // namespace piccolo::posix
