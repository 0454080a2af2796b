#pragma once

// The isolation levels that transactions are checked against (docs/reference/checks.md).

#include <array>
#include <cstdint>
#include <string_view>

namespace piccolo::sim {

// Each level forbids everything that the earlier ones forbid.
enum class Isolation : std::uint8_t { read_committed, snapshot, serializable, strict_serializable };

// As files spell them, in the order of the enumeration.
inline constexpr std::array<std::string_view, 4> isolation_names{
    "read-committed", "snapshot", "serializable", "strict-serializable"};

}  // namespace piccolo::sim
