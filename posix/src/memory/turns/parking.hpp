#pragma once

// Addresses for memory that no program can use for now, because another process has its place.
// They are shared by all threads of the simulator, and no program sees them.

#include <cstdint>

#include "memory/map.hpp"

namespace piccolo::posix {

// Free addresses to which these pages can be moved fast. Throws std::runtime_error if there are
// none.
std::uint64_t take_parking(Extent pages);
// For any part of what was taken. Nothing may be mapped there.
void return_parking(std::uint64_t address, std::uint64_t size) noexcept;

}  // namespace piccolo::posix
