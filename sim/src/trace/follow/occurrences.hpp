#pragma once

// Finds a value in data, but not inside a longer word or number: `7` is in `order:7`, and not in
// `17` or `1.7`.

#include <cstddef>
#include <string>
#include <string_view>

namespace piccolo::sim {

// A shorter value would occur in binary data by chance, so it is not searched there.
inline constexpr std::size_t binary_bytes_min = 4;

// A value of this many bytes hardly occurs by chance.
inline constexpr std::size_t distinct_value_bytes = 8;

// The first offset from `from` on, or `npos`. In binary data, a value can touch other fields, so a
// distinct one needs no boundaries there, and one below four bytes is never found.
std::size_t find_value(std::string_view data, std::string_view value, bool is_binary,
                       std::size_t from = 0);

// One short printable line: the start of the text, and the value if that comes later.
std::string excerpt(std::string_view text, std::string_view value, std::size_t bytes_max);

}  // namespace piccolo::sim
