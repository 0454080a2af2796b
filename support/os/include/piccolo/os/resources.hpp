#pragma once

// The CPUs and the memory that this process and its children share, and what a process uses.

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::os {

// The smallest limit of the process's cgroups and their parents, in version 1 or 2. `root` has the
// directories `proc` and `sys`.
std::optional<std::uint64_t> cgroup_memory_limit(const std::string& root);  // bytes
std::optional<std::uint64_t> cgroup_cpu_limit(const std::string& root);     // CPUs, rounded up

struct MemoryLimit {
  std::uint64_t bytes = 0;
  std::string_view source;  // "the cgroup"
};

// That of the machine or of the cgroups, whichever is smaller.
MemoryLimit shared_memory_limit();

// The bytes that processes can still allocate before the machine or a cgroup runs out.
std::uint64_t available_memory(const std::string& root = "");
// Whether `ulimit -f` allows a file of this size. A larger one would end this process with SIGXFSZ.
bool allows_file_size(std::uint64_t bytes) noexcept;
// At least 1. Follows the affinity and the cgroups.
unsigned usable_cpus();

// Of all threads of a process; 0 is this process. Nothing if it no longer exists.
std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t process) noexcept;
// Whether its main thread waits in a system call: not for a CPU or a disk, and not because it was
// stopped.
bool is_sleeping(pid_t process);
bool descends_from(pid_t process, pid_t ancestor);

}  // namespace piccolo::os
