#pragma once

// Limits of the simulator and of the real machine. A program must never see one as an error of its
// system call, because it would get the blame. So code that cannot throw notes the limit, and the
// run ends before the program continues.

#include <cstdint>
#include <string>

namespace piccolo::posix {

// Throws RuleFailed with the rule `simulator_limit`. The text names the limit and the fix.
[[noreturn]] void fail_at_simulator_limit(const std::string& text);

enum class MachineLimit : std::uint8_t {
  none,
  address_space,
  data,
  mappings,
  memory,
  descriptors,
  file_size,
  changed_input
};

// The limit that this thread has reached.
constinit inline thread_local MachineLimit reached_limit = MachineLimit::none;

// Ends the run if there is a `reached_limit`.
void report_reached_limit();

// Exists while a program runs. If no other one does, it forgets the `reached_limit` of an earlier
// run, and reads the limits again.
class MachineUse {
 public:
  MachineUse() noexcept;
  ~MachineUse();
  MachineUse(const MachineUse&) = delete;
  MachineUse& operator=(const MachineUse&) = delete;
};

// These set `reached_limit`, and keep `errno`.
void note_lack_of_memory() noexcept;
void note_if_out_of_descriptors() noexcept;      // after a failed call, by `errno`
void note_if_input_is_lost() noexcept;           // after a real file could not be opened
void note_unreadable_input(int error) noexcept;  // that an `os::BaseTree` has thrown
// False if `ulimit -d` or `ulimit -f` would be exceeded.
bool may_map_data(std::uint64_t bytes) noexcept;
bool may_have_file_size(std::uint64_t bytes) noexcept;

// Notes the limit if the simulator is large and growing, and little real memory is left. Takes
// some microseconds.
void watch_real_memory();

}  // namespace piccolo::posix
