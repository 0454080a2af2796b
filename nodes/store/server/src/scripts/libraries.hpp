#pragma once

// The libraries that differ from those of data version 2. Each function pushes one table.

#include <span>

#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {

void push_current_math_library(lua_State* state);
void push_current_redis_library(lua_State* state);
void push_current_table_library(lua_State* state);
void push_struct_library(lua_State* state);

}  // namespace piccolo::store::lua
