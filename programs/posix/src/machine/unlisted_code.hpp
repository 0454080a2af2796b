#pragma once

// Finds the code that no unwind table or symbol lists.
//
// Calls and jumps are followed from the known entries. What they leave is decoded from its first
// byte on, which finds callbacks and the cases of a `switch`. Assembler sources also keep data
// among their functions, and a patch would damage it. So such a gap counts as code only if all of
// it, or a long stretch, has instructions that compilers use, and if something links it with other
// code.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace piccolo::posix {

// All places are offsets in the file.
struct CodeSpan {
  std::size_t begin = 0;
  std::size_t end = 0;
};

struct CodeLayout {
  std::span<const std::byte> file;
  CodeSpan executable = {};                // from its first code to its last
  std::vector<CodeSpan> gaps = {};         // between the listed functions; ascending
  std::vector<std::size_t> entries = {};   // functions of unknown size begin there
  std::vector<std::size_t> startup = {};   // the first constructor and destructor
  std::vector<std::size_t> pointers = {};  // of relocations; they can also lead to data
  std::uint64_t address_bias = 0;          // an address of code minus its offset
};

struct UnlistedCode {
  std::vector<CodeSpan> found;      // each is a sequence of whole instructions
  std::uint64_t unknown_bytes = 0;  // the rest of the gaps, without padding
};

// The first place from `begin` on that is not a `nop`, an `int3` or a zero, or else `end`.
std::size_t skip_padding(std::span<const std::byte> file, std::size_t begin, std::size_t end);

UnlistedCode find_unlisted_code(const CodeLayout& layout);

}  // namespace piccolo::posix
