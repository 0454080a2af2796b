#pragma once

// Which goroutine a thread of a Go program is running.

#include <cstdint>
#include <optional>

#include "machine/cpu.hpp"
#include "piccolo/os/symbolizer.hpp"

namespace piccolo::posix {

// Where Go's record of a goroutine has its id, as the debug information of the file at this address
// says. Empty if it has none.
std::optional<std::uint64_t> offset_of_goroutine_id(const os::Symbolizer& symbolizer,
                                                    std::uint64_t address);

// The thread must be in a function that was written in Go 1.17 or later, and its memory in place.
// Empty if it runs no goroutine.
std::optional<std::uint64_t> goroutine_of(const CpuState& cpu, std::uint64_t offset_of_id) noexcept;

}  // namespace piccolo::posix
