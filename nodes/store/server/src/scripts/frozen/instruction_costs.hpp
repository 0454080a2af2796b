#pragma once

// Some instructions of Lua take a hundred times as long as others: they convert between numbers and
// strings, follow a chain of metatables, or move thousands of values.

#include <cstdint>
#include <lua5.1/lua.hpp>

namespace piccolo::store::lua {

// In a count hook: what the next instruction costs beyond an ordinary one. Allocates nothing.
std::uint64_t hidden_steps(lua_State* state, lua_Debug& frame);

}  // namespace piccolo::store::lua
