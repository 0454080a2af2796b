#pragma once

// A slice of a snapshot: a checksum of 8 bytes, then records (records.hpp).

#include <cstddef>
#include <string>
#include <string_view>

namespace piccolo::store {

constexpr std::size_t slice_header = 8;

// Writes the checksum. The slice begins at `begin`.
void seal_slice(std::string& to, std::size_t begin);
bool is_sealed(std::string_view slice);

}  // namespace piccolo::store
