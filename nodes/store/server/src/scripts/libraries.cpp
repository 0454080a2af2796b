#include "scripts/libraries.hpp"

#include <fmt/format.h>

#include <array>
#include <string>
#include <string_view>

#include "commands/scores.hpp"
#include "scripts/frozen/conversions.hpp"
#include "scripts/frozen/libraries.hpp"
#include "scripts/interpreter.hpp"

namespace piccolo::store::lua {
namespace {

// Adds functions to the library on top of the stack, or replaces them.
void add_functions(lua_State* state, std::span<const Function> functions, const char* standard) {
  push_library(state, functions, standard);
  for (const Function& function : functions) {
    lua_getfield(state, -1, function.name);
    lua_setfield(state, -3, function.name);
  }
  lua_pop(state, 1);
}

// ---- redis ----

void take_value(lua_State* state, std::string_view& reply);

void take_items(lua_State* state, std::string_view& reply, int count, bool is_map) {
  lua_createtable(state, is_map ? 0 : count, is_map ? count : 0);
  for (int index = 1; index <= count; ++index) {
    if (is_map) take_value(state, reply);
    take_value(state, reply);
    if (is_map) {
      lua_rawset(state, -3);
    } else {
      lua_rawseti(state, -2, index);
    }
  }
}

// Pushes the first value of a command's reply, and removes it.
void take_value(lua_State* state, std::string_view& reply) {
  spend(state, 16);
  luaL_checkstack(state, 4, "reply");
  const char type = reply.front();
  const std::string_view line = reply.substr(1, reply.find("\r\n") - 1);
  reply.remove_prefix(line.size() + 3);
  if (type == '+' || type == '-') return push_wrapped(state, type == '+' ? "ok" : "err", line);
  if (type == '_') return lua_pushnil(state);
  std::int64_t number = 0;
  parse_integer(line, number);
  if (type == ':') return lua_pushinteger(state, number);
  if (type == ',' || type == '%') {
    lua_createtable(state, 0, 1);
    if (type == ',') lua_pushnumber(state, parse_score(line).value_or(0));
    if (type == '%') take_items(state, reply, static_cast<int>(number), true);
    return lua_setfield(state, -2, type == ',' ? "double" : "map");
  }
  if (number < 0) return lua_pushboolean(state, 0);
  if (type == '*') return take_items(state, reply, static_cast<int>(number), false);
  push_text(state, reply.substr(0, static_cast<std::size_t>(number)));
  reply.remove_prefix(static_cast<std::size_t>(number) + 2);
}

// Empty if there is none.
std::string error_in_call(lua_State* state) {
  if (const char* const error = arguments_error(state)) return error;
  const std::string_view name = text_at(state, 1);
  const Command* const command = find_command(name);
  if (command == nullptr) {
    return fmt::format("ERR Unknown Redis command called from script: '{}'", name.substr(0, 128));
  }
  const char* const error = arity_error(*command, lua_gettop(state));
  return error != nullptr ? error : "";
}

template <bool Raises>
int call_command(lua_State* state) {
  const Run& run = run_of(state);
  const Call& call = *run.call;
  std::string bytes;
  Reply encoder(bytes, run.protocol);
  if (const std::string error = error_in_call(state); !error.empty()) {
    if (error == command_too_long) Interpreter::of(state).refuse(error);
    encoder.error(error);
  } else {
    for (int index = 1; index <= lua_gettop(state); ++index) {
      if (lua_type(state, index) == LUA_TSTRING) use_buffer(state, lua_objlen(state, index));
    }
    const std::uint64_t work_before = call.content.work();
    call.execute(request_of_arguments(state), encoder, run.origin);
    Interpreter::of(state).check_command(bytes);
    spend(state, (call.content.work() - work_before) / 16);
  }
  std::string_view reply = bytes;
  take_value(state, reply);
  if (Raises && bytes.starts_with('-')) raise_top(state);
  return 1;
}

int log_message(lua_State* state) {
  if (lua_gettop(state) < 2) raise_reply(state, "ERR redis.log() requires two arguments or more.");
  if (lua_isnumber(state, 1) == 0) {
    raise_reply(state, "ERR First argument must be a number (log level).");
  }
  const std::int64_t level = to_integer(lua_tonumber(state, 1));
  if (level < 0 || level > 3) raise_reply(state, "ERR Invalid debug level.");
  constexpr std::size_t longest = 1024;
  std::string text;
  for (int index = 2; index <= lua_gettop(state) && text.size() < longest; ++index) {
    text.append(index > 2 ? " " : "").append(text_at(state, index).substr(0, longest));
  }
  Interpreter::of(state).host().log(static_cast<int>(level), text);
  return 0;
}

constexpr std::array current_redis_functions{
    Function{"call", call_command<true>, 60, 64},
    Function{"log", log_message, 1000},
    Function{"pcall", call_command<false>, 60, 64},
};

// ---- math and table ----

constexpr std::array transcendental_functions = [] {
  constexpr std::array names{"acos", "asin",  "atan", "atan2", "cos",  "cosh", "deg", "exp",
                             "log",  "log10", "rad",  "sin",   "sinh", "tan",  "tanh"};
  std::array<Function, names.size()> functions{};
  for (std::size_t at = 0; at < names.size(); ++at) functions[at] = {names[at], nullptr, 20, 1};
  return functions;
}();

// Lua's own ignores metatables, so the next script would see the item.
int insert_unless_sealed(lua_State* state) {
  refuse_if_sealed(state, 1);
  return table_insert(state);
}

constexpr std::array current_table_functions{Function{"insert", insert_unless_sealed}};

}  // namespace

void push_current_redis_library(lua_State* state) {
  push_redis_library(state);
  add_functions(state, current_redis_functions, nullptr);
}

void push_current_math_library(lua_State* state) {
  push_math_library(state);
  add_functions(state, transcendental_functions, "math");
}

void push_current_table_library(lua_State* state) {
  push_table_library(state);
  add_functions(state, current_table_functions, "table");
}

}  // namespace piccolo::store::lua
