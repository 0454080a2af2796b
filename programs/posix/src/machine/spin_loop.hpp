#pragma once

// Finds threads that wait for a change of memory without a system call.
//
// A real timer tells that a thread has computed for long, but a run must not depend on where it
// interrupts the thread. So the thread is single-stepped. If its registers and all memory that it
// touches return to the same values, it would repeat that cycle forever, and it is stopped at the
// smallest state of the cycle. This state is the same wherever the search began. Otherwise the
// thread continues, and has lost nothing but real time.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "machine/cpu.hpp"

namespace piccolo::posix {

// All functions need the memory of the thread at its addresses.
class SpinLoop {
 public:
  static constexpr std::size_t longest = 4096;  // instructions

  struct Range {
    std::uint64_t address = 0;
    std::size_t size = 0;
  };

  // Executes instructions of a thread that has stopped between two system calls. Gives `spins` if
  // it is in a cycle of at most `most` instructions, which this object then describes; `stalled` if
  // not; or any other stop that the thread has reached.
  //
  // `pause` ends the search, because the number of these decides when the thread yields. Only a
  // search that begins at the same place in each run may skip them.
  CpuStop search(CpuState& cpu, std::size_t most, bool skips_pauses = false);
  // The same for a loop that counts; see counting_loop.hpp. Call it after `search` has failed.
  CpuStop search_counting(CpuState& cpu, std::size_t most);

  // The length in instructions of a loop that an earlier search has found at this address, in any
  // run of this thread; otherwise 0. It is only a hint.
  static std::size_t known_length(std::uint64_t address) noexcept;
  // Call it if the hint was wrong. Other code can use the functions of a loop.
  static void forget(std::size_t length) noexcept;

  // The memory that the loop reads or writes.
  const std::vector<Range>& ranges() const noexcept { return ranges_; }
  // Whether the thread may leave the loop now.
  bool has_memory_changed() const { return read_ranges() != content_; }
  // A loop that changes memory and changes it back may hold a lock where it was stopped. This moves
  // it to another place, and lets a counting loop count. The memory must not have changed.
  void turn(CpuState& cpu);
  bool needs_turns() const noexcept { return kind_ != Kind::reads; }
  // Whether the loop has atomic instructions, and so may take a lock and release it again.
  bool may_lock() const noexcept { return needs_turns() && atomics_ > 0; }

 private:
  enum class Kind : std::uint8_t { reads, changes_memory, counts };

  std::vector<std::byte> read_ranges() const;
  void go_to_smallest_state(CpuState& cpu);

  std::vector<Range> ranges_;
  std::vector<std::byte> content_;
  std::uint64_t rarest_ = 0;  // see `rarest_of`, for the last search that has failed
  std::size_t length_ = 0;
  std::size_t atomics_ = 0;  // among these instructions
  Kind kind_ = Kind::reads;
  std::uint64_t turns_ = 0;  // of all loops, or each would repeat the places of the one before
};

// A thread that polls under a lock is without that lock just before the atomic instruction that
// takes it. This executes at least one instruction, and stops before the atomic one that follows
// `skipped` others. Gives `stepped` there; `stalled` if the steps run out, or an instruction
// cannot be stepped; or any other stop that the thread has reached.
CpuStop run_to_atomic(CpuState& cpu, std::size_t skipped, std::size_t& steps_left);

}  // namespace piccolo::posix
