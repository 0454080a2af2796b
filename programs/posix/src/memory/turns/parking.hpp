#pragma once

// Addresses for memory that no program can use for now, because another process has its place.
// They are shared by all threads of the simulator, and no program sees them.

#include <cstdint>
#include <vector>

#include "memory/map.hpp"

namespace piccolo::posix {

// Free addresses to which these pages can be moved fast. Throws std::runtime_error if there are
// none.
std::uint64_t take_parking(Extent pages);
// For any part of what was taken. Nothing may be mapped there.
void return_parking(std::uint64_t address, std::uint64_t size) noexcept;

// Two moves cost more than swapping this many bytes.
inline constexpr std::uint64_t largest_swapped = 80 * page_bytes;
inline constexpr std::uint64_t largest_reused = 16 << 20;  // for `take_parked_pages`

// Like `take_parking`, with private memory of any content that can be read and written. Throws
// std::system_error if the machine has none.
std::uint64_t take_parked_pages(Extent pages);
// Keeps such memory of a dead process for `take_parked_pages`, or else frees it.
void keep_parked_pages(Extent parked) noexcept;
// Unmaps them, and returns their addresses.
void free_parked(std::vector<Extent> all) noexcept;

}  // namespace piccolo::posix
