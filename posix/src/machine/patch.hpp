#pragma once

// Changes the code of programs, after it was loaded and before it runs.
//
// This makes their system calls fast: without it, the kernel stops each of them, which takes
// microseconds. And the processor stops at instructions that give random numbers (`emulate`).
// Only bytes that were decoded as these instructions are changed (disassembler.hpp).

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace piccolo::posix {

// Where code can be changed, as offsets from its beginning. It is the same for each copy of a file.
struct PatchSites {
  // mov $number, %eax   or   mov 8(%rsp), %r9
  // syscall                  syscall
  std::vector<std::uint32_t> calls;
  // The first byte of the opcode of rdtsc, rdtscp, rdpid, rdrand or rdseed, which becomes
  // `invalid_opcode`. prctl(PR_SET_TSC) cannot replace this: some virtual machines ignore it, and
  // elsewhere it also stops the clocks of this process and of all its children.
  std::vector<std::uint32_t> unrepeatable;
};

// `push %es`, which 64-bit code does not have. Unlike `ud2`, compilers never use it for a trap.
inline constexpr std::uint8_t invalid_opcode = 0x06;

// `code` has the content of the open file from `offset` on.
PatchSites find_patch_sites(std::span<const std::byte> code, int file, std::uint64_t offset);

// Writable and executable memory within 2 GiB of the code that is patched.
class CallStubs {
 public:
  CallStubs() = default;
  explicit CallStubs(std::span<std::byte> memory) noexcept;

  // Replaces the first instruction of each call by a jump to a stub, which goes to
  // `piccolo_posix_leave_program`. Other code cannot notice it: the replaced instruction is as long
  // as the jump, and the second one is still there for code that jumps to it. The code must be
  // writable. Other system calls stay as they are, and work.
  void patch(std::span<std::byte> code, const PatchSites& sites) noexcept;
  // Adds code that makes a system call, and returns its address. It uses only rax. The address to
  // return to is unknown.
  std::uint64_t add_call(std::uint32_t number) noexcept;

 private:
  void add(std::byte* at) noexcept;
  void put(std::span<const std::uint8_t> bytes) noexcept;
  void put_distance(const std::byte* to) noexcept;  // from the end of the four bytes

  std::span<std::byte> left_;
  const std::byte* leave_ = nullptr;
};

}  // namespace piccolo::posix
