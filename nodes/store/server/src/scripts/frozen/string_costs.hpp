#pragma once

// Lua interns all strings, and hashes only 32 characters of a long one. So making a string can mean
// comparing it with thousands of others. Its API does not show this, but its memory does.

#include <cstddef>
#include <cstdint>

namespace piccolo::store::lua {

struct StringCosts {
  std::uint64_t lookup_steps = 0;  // to find it among the strings with the same hash
  std::size_t weighted_bytes = 0;  // to copy or compare it
};

// Before Lua gets a new block, so that older content cannot pass for a string.
void clear_header(void* block, std::size_t bytes) noexcept;
// After Lua has filled that block, and before its next allocation. Zero if it is not a string.
StringCosts costs_of_string(const void* block, std::size_t bytes) noexcept;

}  // namespace piccolo::store::lua
