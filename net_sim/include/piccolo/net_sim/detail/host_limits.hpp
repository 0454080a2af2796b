#pragma once

// What the existing programs of a host may use together. `posix::Executable::limits` sets it.

#include <cstdint>
#include <string>

#include "piccolo/core/env.hpp"

namespace piccolo::detail {

struct HostLimits {
  std::uint64_t memory = std::uint64_t{2} << 30U;     // bytes
  std::uint64_t disk_size = std::uint64_t{2} << 30U;  // bytes
  std::uint64_t processes = 2048;                     // including threads and zombies
};

// `env` must be that of a simulated process. The limits survive a power loss.
HostLimits& host_limits(Env& env) noexcept;

// For messages: "64 MiB".
std::string format_limit(std::uint64_t bytes);

}  // namespace piccolo::detail
