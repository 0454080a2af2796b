#pragma once

// A check that a text must pass before it can safely be parsed as TOML.

#include <optional>
#include <string_view>

#include "piccolo/config/toml.hpp"

namespace piccolo::detail {

// The position of the first key with more than `parts_max` parts ("a.b.c" has three). Every part
// becomes a nested table, and toml++ destroys nested tables recursively, so a key with many parts
// overflows the stack.
std::optional<TextPosition> find_deep_key(std::string_view text, unsigned parts_max);

}  // namespace piccolo::detail
