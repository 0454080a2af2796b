#pragma once

// What a process may use, and the machine that it sees.

#include <sys/resource.h>
#include <sys/types.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "piccolo/net_sim/detail/host_limits.hpp"

namespace piccolo::posix {

// Every host is this machine. Its name and boot come from piccolo/net_sim/host_info.hpp.
namespace hardware {
inline constexpr unsigned processors = 4;
inline constexpr std::uint64_t all_processors = (1U << processors) - 1;
// As in a container, one mapping can be larger than the limit of the memory.
constexpr std::uint64_t largest_mapping(std::uint64_t memory) noexcept {
  return std::max(memory, std::uint64_t{8} << 30U);
}
// What the host and each process report, whatever they use.
inline constexpr std::uint64_t resident_bytes = std::uint64_t{10} << 20U;
constexpr std::uint64_t free_bytes(std::uint64_t memory) noexcept { return memory / 4 * 3; }
}  // namespace hardware

inline constexpr std::string_view kernel_release = "6.1.0";
inline constexpr std::string_view kernel_version = "#1 SMP Piccolo";

// Inherited by fork(2) and kept by execve(2).
struct Identity {
  using Limits = std::array<rlimit, RLIM_NLIMITS>;
  // Those of a Debian 12 with this memory. As part of `LinkInputs`, they keep a program that
  // has seen one size of the memory from being reused for another.
  static constexpr Limits default_limits(const detail::HostLimits& host) noexcept {
    Limits all{};
    all.fill({RLIM_INFINITY, RLIM_INFINITY});
    all[RLIMIT_STACK].rlim_cur = 8U << 20U;
    all[RLIMIT_CORE].rlim_cur = 0;
    all[RLIMIT_NOFILE] = {1024, 1U << 20U};
    all[RLIMIT_MEMLOCK] = {host.memory / 8, host.memory / 8};
    all[RLIMIT_NPROC] = {host.processes, host.processes};
    all[RLIMIT_SIGPENDING] = {31'000, 31'000};
    all[RLIMIT_MSGQUEUE] = {819'200, 819'200};
    all[RLIMIT_NICE] = all[RLIMIT_RTPRIO] = {0, 0};
    return all;
  }

  // The soft limit, or RLIM_INFINITY.
  std::uint64_t limit(int resource) const noexcept {
    return limits[static_cast<std::size_t>(resource)].rlim_cur;
  }

  Limits limits = default_limits({});
  std::uint32_t personality = 0;
  int oom_score_adjustment = 0;
  std::uint32_t coredump_filter = 0x33;
};

// What a thread has asked of the scheduler. It is stored and reported; the seed alone decides which
// thread runs.
struct Scheduling {
  // For a new thread or process.
  Scheduling inherited() const noexcept {
    Scheduling copy = *this;
    copy.resets_on_fork = false;
    return copy;
  }

  int nice = 0;
  int policy = 0;  // SCHED_OTHER, SCHED_BATCH or SCHED_IDLE
  bool resets_on_fork = false;
  int io_priority = 0;
  int memory_policy = 0;  // of set_mempolicy(2)
  std::uint64_t affinity = hardware::all_processors;
};

}  // namespace piccolo::posix
