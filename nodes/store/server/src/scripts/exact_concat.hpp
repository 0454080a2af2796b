#pragma once

// Lua's `..` turns a number into 14 digits, inside its virtual machine, and has no hook for that.
// So a compiled script gets a call before each concatenation, which applies `make_exact` to its
// operands. This edits the output of `lua_dump`, in the format of Lua 5.1.

#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {

// Once, after `install_globals`.
void install_exact_concat(lua_State* state);
// Replaces the compiled script on top of the stack.
void use_exact_concat(lua_State* state);

}  // namespace piccolo::store::lua
