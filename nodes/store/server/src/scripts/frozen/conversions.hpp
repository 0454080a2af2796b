#pragma once

// Between replies and the values of Lua, by the rules of Redis.

#include <string>
#include <string_view>

#include "piccolo/node/store/resp.hpp"
#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {

// Pushes the reply of a command.
void push_reply(lua_State* state, const ReplyValue& reply);
// Pushes {field = text}.
void push_wrapped(lua_State* state, const char* field, std::string_view text);

// Encodes the value on top of the stack. Its steps and its errors are the same for both protocols.
void encode_result(lua_State* state, Reply& to);

// With all digits, so that it converts back to the same number.
std::string exact_text(lua_Number number);

}  // namespace piccolo::store::lua
