#pragma once

// Tells instructions from bytes that only look like them: a constant inside of another instruction,
// or data between or in functions.
//
// Instructions of x86 have different lengths, so they can only be decoded from a place where one is
// known to begin. Decoding starts at the beginning of a function (functions.hpp), and follows its
// jumps.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "machine/functions.hpp"

namespace piccolo::posix {

// All places are offsets in the code.
struct Instruction {
  enum class Kind : std::uint8_t {
    other,
    system_call,
    emulated,          // see emulate.hpp
    movable,           // cannot fault, and does the same elsewhere if `mentioned` is adjusted
    conditional_jump,  // with its condition in the low four bits of `last_opcode`
  };
  // How it can meet another thread. Accesses relative to rsp and to FS do not count.
  enum class Access : std::uint8_t { none, plain, atomic, call };

  std::size_t begin = 0;
  std::size_t opcode = 0;  // after its prefixes
  std::size_t end = 0;
  Kind kind = Kind::other;
  Access access = Access::none;
  std::uint8_t last_opcode = 0;
  std::optional<std::size_t> target;     // of a direct call or jump
  std::optional<std::size_t> mentioned;  // by an operand that is relative to rip
  std::size_t displacement = 0;          // the four bytes of that operand
  bool is_below_rbp = false;             // where code with frame pointers has its local variables
};

struct Decoded : Instruction {
  bool continues = true;  // with the next instruction
  bool is_call = false;
  bool is_indirect_jump = false;
};

// Empty if the bytes from `at` on are not a whole instruction.
std::optional<Decoded> decode(std::span<const std::byte> code, std::size_t at);
// Where the bytes at `at` lead if they are a call or a jump with a distance of 32 bits.
std::optional<std::size_t> far_target(std::span<const std::byte> code, std::size_t at) noexcept;

class Disassembler {
 public:
  // `code` has the content of the open file from `offset` on, and must outlive this object.
  Disassembler(std::span<const std::byte> code, int file, std::uint64_t offset);
  // For generated code, where one function is known to begin at the first byte.
  explicit Disassembler(std::span<const std::byte> code);
  ~Disassembler();
  Disassembler(const Disassembler&) = delete;
  Disassembler& operator=(const Disassembler&) = delete;

  // The instruction of a known function that `code[at]` is a part of. Empty for data and for other
  // code. Ascending places are fastest.
  [[nodiscard]] std::optional<Instruction> in_function(std::size_t at);
  // The instruction that continues with this one, which `in_function` has just given.
  [[nodiscard]] std::optional<Instruction> before(const Instruction& next) const;
  // The instructions at those of these ascending places that a known function calls or jumps to, or
  // that follow soon after such a target. This finds unlisted assembler code that is mixed with
  // data, but reads all of the code.
  [[nodiscard]] std::vector<Instruction> after_jumps(std::span<const std::size_t> places);

  // Ascending, as offsets in the code.
  std::span<const FunctionRange> functions() const noexcept { return functions_; }
  unsigned unknown_percent() const noexcept { return unknown_percent_; }  // see `Functions`
  // The function with this byte, or null.
  const FunctionRange* function_at(std::size_t at) const noexcept;
  // Of one of `functions`, in ascending order. A jump past a prefix makes two of them overlap.
  [[nodiscard]] std::vector<Instruction> instructions_of(const FunctionRange& function) const;
  std::size_t end_of(const FunctionRange& function) const noexcept;

 private:
  class Walk;

  std::span<const std::byte> code_;
  std::vector<FunctionRange> functions_;
  unsigned unknown_percent_ = 0;
  std::unique_ptr<Walk> walk_;  // through the function of the last question
};

}  // namespace piccolo::posix
