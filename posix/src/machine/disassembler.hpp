#pragma once

// Tells instructions from bytes that only look like them, such as a constant inside of another one.
//
// Instructions of x86 have different lengths, so they can only be decoded from a place where one is
// known to begin. The unwind tables of a file (`.eh_frame`) name such places in every function.

#include <elfutils/libdw.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

namespace piccolo::posix {

class Disassembler {
 public:
  // `code` has the content of the open file from `offset` on. Both must outlive this object.
  Disassembler(std::span<const std::byte> code, int file, std::uint64_t offset);

  // Whether the opcode of an instruction begins at `code[at]`; prefixes may come before it. Empty
  // if that is unknown: for data between functions, and for code without unwind tables.
  [[nodiscard]] std::optional<bool> is_opcode(std::size_t at) const;

 private:
  [[nodiscard]] std::optional<std::uint64_t> address_of(std::size_t at) const;
  [[nodiscard]] std::optional<std::size_t> instruction_before(std::size_t at) const;

  std::span<const std::byte> code_;
  std::uint64_t offset_;
  std::unique_ptr<Elf, decltype(&elf_end)> elf_{nullptr, &elf_end};
  std::unique_ptr<Dwarf_CFI, decltype(&dwarf_cfi_end)> tables_{nullptr, &dwarf_cfi_end};
};

}  // namespace piccolo::posix
