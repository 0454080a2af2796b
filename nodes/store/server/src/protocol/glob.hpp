#pragma once

// The patterns of Redis: `*`, `?`, `[abc]`, `[^a-c]`, and `\` before a special character.

#include <cstdint>
#include <optional>
#include <string_view>

namespace piccolo::store {

// Takes at most about the product of both sizes in steps, and subtracts them from `steps_left`.
// Empty if those do not suffice.
std::optional<bool> match_glob(std::string_view pattern, std::string_view text,
                               std::int64_t& steps_left) noexcept;

}  // namespace piccolo::store
