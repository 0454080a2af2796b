#pragma once

// Changes the code of programs, after it was loaded and before it runs.
//
// This makes their system calls fast: without it, the kernel stops each of them, which takes
// microseconds. And the processor stops at instructions that must be emulated (emulate.hpp).
// Only bytes that were decoded as these instructions are changed (disassembler.hpp).

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace piccolo::posix {

// A system call, and the instructions before it that move to its stub; or a `pause`, `rdtsc` or
// `rdtscp`, and those after it. Places are offsets in the code.
struct CallSite {
  // Four bytes of `moved` that must lead to a place.
  struct Distance {
    std::uint32_t in_stub = 0;
    std::int64_t to = 0;
  };

  std::uint32_t at = 0;   // of the first of them
  std::uint32_t end = 0;  // of the last one
  std::vector<std::uint8_t> moved;
  std::vector<Distance> distances;
};

// These three are too short for a jump to a stub. They can take a short one into a long `nop` or
// other padding, with which compilers align code.
struct PaddedSite {
  std::uint32_t at = 0;
  std::uint32_t nop = 0;  // has at least seven bytes
  std::uint32_t nop_end = 0;
};

// Where code can be changed. It is the same for each copy of a file.
struct PatchSites {
  std::vector<CallSite> calls;
  // The first byte of the opcode, which becomes `invalid_opcode`. The real kernel cannot replace
  // this. Only some processors can stop at cpuid. Some virtual machines ignore PR_SET_TSC, and
  // elsewhere it also stops the clocks of this process and of all its children.
  std::vector<std::uint32_t> emulated;
  // These are also in `emulated`. Without padding nearby, the jump replaces one and the next
  // instructions, if nothing jumps to those.
  std::vector<PaddedSite> padded;
  std::vector<CallSite> unpadded;
  unsigned unknown_percent = 0;  // see `Functions`
  bool has_coverage = false;     // see coverage_marks.hpp; it is here to be cached with the sites
};

// `push %es`, which 64-bit code does not have. Unlike `ud2`, compilers never use it for a trap.
inline constexpr std::uint8_t invalid_opcode = 0x06;
inline constexpr std::uint8_t near_jump = 0xe9;  // with a distance of four bytes
// After `invalid_opcode`: the thread yields, and continues at the distance that follows.
inline constexpr std::uint8_t yield_at = 0xe8;

// Where a program continues if it had a `pause` at this address; otherwise 0.
std::uint64_t after_patched_pause(std::uint64_t address) noexcept;
// Whether a jump to a stub has replaced `rdtsc` or `rdtscp` there.
bool is_patched_rdtsc(std::uint64_t address) noexcept;

// `code` has the content of the open file from `offset` on.
PatchSites find_patch_sites(std::span<const std::byte> code, int file, std::uint64_t offset);

// For code that a program has generated. This one follows the jumps from the first byte on.
void patch_function(std::span<std::byte> code);
// The exception to the rule above, because other functions cannot be found there: takes the bytes
// of cpuid and xgetbv for instructions if they directly follow those that load a valid leaf.
void patch_processor_queries(std::span<std::byte> code);

// Writable and executable memory for the stubs of code within 2 GiB.
class CallStubs {
 public:
  CallStubs() = default;
  explicit CallStubs(std::span<std::byte> memory) noexcept;

  // Replaces the first instruction of each site by a jump to a stub, which runs the moved
  // instructions and goes to `piccolo_posix_leave_program`. Other code cannot notice it: the
  // replaced instruction is as long as the jump, and the others are still there for code that jumps
  // to them. The code must be writable. Other system calls stay as they are, and work.
  //
  // The stub of an emulated instruction does what the signal handler would, and only traps when the
  // thread must yield.
  void patch(std::span<std::byte> code, const PatchSites& sites) noexcept;
  // Adds code that makes a system call, and returns its address. It uses only rax. The address to
  // return to is unknown.
  std::uint64_t add_call(std::uint32_t number) noexcept;

 private:
  void add(std::span<std::byte> code, const CallSite& site) noexcept;
  void add(std::span<std::byte> code, const PaddedSite& site) noexcept;
  void add_unpadded(std::span<std::byte> code, const CallSite& site) noexcept;
  void put_time_stamp(std::span<const std::byte> code, std::size_t at) noexcept;
  void put_moved(std::span<std::byte> code, const CallSite& site) noexcept;
  void put(std::span<const std::uint8_t> bytes) noexcept;
  void put_distance(const std::byte* to) noexcept;  // from the end of the four bytes

  std::span<std::byte> left_;
  const std::byte* leave_ = nullptr;
};

}  // namespace piccolo::posix
