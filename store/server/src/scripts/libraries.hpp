#pragma once

// What a script can call. Each function pushes one table.

#include <string_view>

#include "scripts/sandbox.hpp"

namespace piccolo::store::lua {

void push_base_library(lua_State* state);
void push_bit_library(lua_State* state);
void push_json_library(lua_State* state);
void push_math_library(lua_State* state);
void push_redis_library(lua_State* state);
void push_string_library(lua_State* state);
void push_table_library(lua_State* state);

// As `tostring` without metamethods.
std::string_view push_description(lua_State* state, int index);

}  // namespace piccolo::store::lua
