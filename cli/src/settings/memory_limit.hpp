#pragma once

// The memory that a member of the store may use, and how it is divided.

#include <string>

#include "piccolo/node/config.hpp"
#include "piccolo/os/resources.hpp"

namespace piccolo::cli {

using os::MemoryLimit;

// Each thread reserves 8 MiB of addresses for its stack, and 64 MiB for its heap. If a ulimit
// counts them, this makes the stacks small, and all threads share one heap. Call it before they
// start.
void save_address_space();

// The smallest limit of the machine, the cgroups and the resource limits of this process.
MemoryLimit memory_limit();

// Derives the size of requests. Unless the configuration has a quota, also derives one, and reduces
// the log and the buffers of clients to their shares. Returns a line for the log. Throws
// `sim::UsageError` if the memory is too small.
std::string fit_memory(StoreConfig& store, const MemoryLimit& limit);

}  // namespace piccolo::cli
