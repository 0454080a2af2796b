#pragma once

// What a script can call. Each function pushes one table.

#include <string>
#include <string_view>

#include "piccolo/node/store/commands.hpp"
#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {

void push_base_library(lua_State* state);
void push_bit_library(lua_State* state);
void push_json_library(lua_State* state);
void push_math_library(lua_State* state);
void push_redis_library(lua_State* state);
void push_string_library(lua_State* state);
void push_table_library(lua_State* state);

// The parts of `redis.call`. The errors are null if there is none.
[[noreturn]] void raise_reply(lua_State* state, std::string_view error);
inline constexpr const char* command_too_long = "ERR the command exceeds the limit of 16 MiB";
const char* arguments_error(lua_State* state);
const char* arity_error(const Command& command, int count) noexcept;
std::string request_of_arguments(lua_State* state);

int table_insert(lua_State* state);

// As `tostring` without metamethods.
std::string_view push_description(lua_State* state, int index);

}  // namespace piccolo::store::lua
