#include "scripts/frozen/globals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>

#include "scripts/frozen/conversions.hpp"
#include "scripts/frozen/libraries.hpp"
#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {
namespace {

// In the registry.
constexpr int globals_slot = 1;  // the table that `_G` is a view of
constexpr int describe_error_slot = 2;

constexpr std::size_t error_bytes_max = 4096;

int refuse_global(lua_State* state) {
  return luaL_error(state, "Script attempted to access nonexistent global variable '%s'",
                    luaL_checkstring(state, 2));
}

// Its argument is the error of a script.
int describe_error(lua_State* state) {
  const bool is_reply = lua_istable(state, 1);
  if (is_reply) {
    lua_pushliteral(state, "err");
    lua_rawget(state, 1);
    if (lua_isstring(state, -1) == 0) lua_pushliteral(state, "ERR unknown error");
  }
  const std::string_view text =
      push_description(state, lua_gettop(state)).substr(0, error_bytes_max);
  lua_pushstring(state, is_reply ? "" : "ERR ");
  lua_pushlstring(state, text.data(), std::min(text.find('\0'), text.size()));
  lua_concat(state, 2);
  return 1;
}

// Replaces the metatable of strings, which leads to Lua's own library.
void set_string_methods(lua_State* state) {
  lua_pushliteral(state, "");
  lua_createtable(state, 0, 2);
  for (const char* const field : {"__index", "__metatable"}) {
    lua_getfield(state, -3, "string");
    lua_setfield(state, -2, field);
  }
  lua_setmetatable(state, -2);
  lua_pop(state, 1);
}

void set_arguments(lua_State* state, const char* name, const RequestParser& request,
                   std::size_t begin, std::size_t end) {
  lua_rawgeti(state, LUA_REGISTRYINDEX, globals_slot);
  lua_createtable(state, static_cast<int>(end - begin), 0);
  for (std::size_t index = begin; index < end; ++index) {
    push_text(state, request[index]);
    lua_rawseti(state, -2, static_cast<int>(index - begin + 1));
  }
  lua_setfield(state, -2, name);
  lua_pop(state, 1);
}

// For each `and` and `or` of an expression, the compiler walks the list of the earlier ones.
std::uint64_t compiling_steps(std::string_view code) noexcept {
  const auto is_letter = [](char letter) { return letter >= 'a' && letter <= 'z'; };
  std::uint64_t operators = 0;
  for (const std::string_view word : {"and", "or"}) {
    for (std::size_t at = code.find(word, 1); at != std::string_view::npos;
         at = code.find(word, at + 1)) {
      if (!is_letter(code[at - 1])) ++operators;
    }
  }
  return 4 * code.size() + operators * operators / 16;
}

}  // namespace

// Lua's own libraries go into the original globals, which scripts cannot reach.
void install_globals(lua_State* state, std::span<const Library> libraries) {
  for (const lua_CFunction open : {luaopen_base, luaopen_math, luaopen_string, luaopen_table}) {
    lua_pushcfunction(state, open);
    lua_call(state, 0, 0);
  }
  push_base_library(state);
  for (const auto& [name, push] : libraries) {
    push(state);
    seal(state);
    lua_setfield(state, -2, name);
  }
  set_string_methods(state);
  for (const char* const name : {"KEYS", "ARGV"}) {
    lua_pushboolean(state, 0);
    lua_setfield(state, -2, name);
  }
  lua_createtable(state, 0, 1);
  lua_pushcfunction(state, refuse_global);
  lua_setfield(state, -2, "__index");
  lua_setmetatable(state, -2);
  lua_pushvalue(state, -1);
  lua_rawseti(state, LUA_REGISTRYINDEX, globals_slot);
  lua_pushvalue(state, -1);
  seal(state);
  lua_pushvalue(state, -1);
  lua_setfield(state, -3, "_G");
  lua_replace(state, LUA_GLOBALSINDEX);
  lua_pushcfunction(state, describe_error);
  lua_rawseti(state, LUA_REGISTRYINDEX, describe_error_slot);
}

int note_error_line(lua_State* state) {
  lua_Debug frame{};
  for (int level = 1; level < 10 && lua_getstack(state, level, &frame) != 0; ++level) {
    lua_getinfo(state, "l", &frame);
    if (frame.currentline <= 0) continue;
    run_of(state).error_line = frame.currentline;
    break;
  }
  return 1;
}

void compile(lua_State* state, std::string_view code) {
  spend(state, compiling_steps(code));
  if (code.starts_with(LUA_SIGNATURE[0])) raise(state, "user_script:1: bytecode is not accepted");
  lua_pushcfunction(state, note_error_line);
  if (luaL_loadbuffer(state, code.data(), code.size(), "@user_script") != 0) raise_top(state);
}

void call_script(lua_State* state, const Call& call, std::size_t keys) {
  set_arguments(state, "KEYS", call.request, 3, 3 + keys);
  set_arguments(state, "ARGV", call.request, 3 + keys, call.request.size());
  if (lua_pcall(state, 0, 1, -2) != 0) raise_top(state);
  run_of(state).has_returned = true;
  try {
    encode_result(state, call.replies);
  } catch (const std::exception&) {
    run_of(state).exception = std::current_exception();
  }
}

std::string error_on_stack(lua_State* state) {
  if (run_of(state).stop != Stop::none) return {};
  lua_rawgeti(state, LUA_REGISTRYINDEX, describe_error_slot);
  lua_insert(state, -2);
  lua_pcall(state, 1, 1, 0);
  return std::string(text_at(state, -1));
}

std::string error_reply(const Run& run, const Job& job, std::string text) {
  if (!job.has_compiled) return "ERR Error compiling script (new function): " + text.substr(4);
  if (run.error_line == 0) return text;
  return fmt::format("{} script: {}, on @user_script:{}.", text, job.script.sha, run.error_line);
}

}  // namespace piccolo::store::lua
