#pragma once

// The limits of scripts in data version 2, where every member must stop a script at the same point.
// Those of the source, the result and the cache also hold in later versions.

#include <cstddef>
#include <cstdint>

namespace piccolo::store::lua {

inline constexpr std::size_t source_bytes_max = std::size_t{64} << 10U;
inline constexpr std::size_t memory_bytes_max = std::size_t{64} << 20U;
inline constexpr std::size_t result_bytes_max = std::size_t{32} << 20U;
inline constexpr int result_depth_max = 100;

// A step is one instruction of Lua, or other work that takes about as long.
inline constexpr std::uint64_t script_steps_max = 5'000'000;
// After the scripts of one log entry have taken so many steps, no other one starts. The first
// `uncounted_steps` of each do not count, so that any number of small scripts can share an entry.
inline constexpr std::uint64_t entry_steps_max = 20'000'000;
inline constexpr std::uint64_t uncounted_steps = 4000;

inline constexpr std::size_t cached_scripts_max = 1000;
inline constexpr std::size_t cached_bytes_max = std::size_t{4} << 20U;

}  // namespace piccolo::store::lua
