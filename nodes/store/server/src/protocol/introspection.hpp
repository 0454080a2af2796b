#pragma once

// Descriptions of commands, for COMMAND and for errors.

#include <string>
#include <string_view>

#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

void describe_command(const Command& command, Reply& reply);

// `command`: "client|id" for a subcommand.
std::string wrong_arity(std::string_view command);
std::string unknown_subcommand(std::string_view name, std::string_view command);

}  // namespace piccolo::store
