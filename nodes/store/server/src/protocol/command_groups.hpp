#pragma once

// The table of commands is made of these groups. Each has its rows next to their handlers.

#include <span>

#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {

std::span<const Command> connection_commands() noexcept;
std::span<const Command> discovery_commands() noexcept;
std::span<const Command> edit_commands() noexcept;
std::span<const Command> effects_commands() noexcept;
std::span<const Command> expiry_commands() noexcept;
std::span<const Command> hash_commands() noexcept;
std::span<const Command> key_commands() noexcept;
std::span<const Command> multi_commands() noexcept;
std::span<const Command> scan_commands() noexcept;
std::span<const Command> script_commands() noexcept;
std::span<const Command> sorted_set_commands() noexcept;
std::span<const Command> sorted_set_range_commands() noexcept;
std::span<const Command> string_commands() noexcept;
std::span<const Command> subscribe_commands() noexcept;
std::span<const Command> transaction_commands() noexcept;

constexpr Command renewing(Command row) noexcept {
  row.renews = true;
  return row;
}

inline constexpr const char* syntax_error = "ERR syntax error";

}  // namespace piccolo::store
