// The global functions. There are none that load code, reach an environment or make a coroutine.

#include <fmt/format.h>

#include <array>
#include <bit>
#include <cstdint>

#include "scripts/frozen/libraries.hpp"

namespace piccolo::store::lua {
namespace {

// Replaces a function and its arguments with its results or its error.
bool call_protected(lua_State* state, int arguments) {
  if (lua_pcall(state, arguments, LUA_MULTRET, 0) == 0) return true;
  if (run_of(state).stop != Stop::none) raise_top(state);
  spend(state, 1500);  // for the exception
  return false;
}

int return_with_status(lua_State* state, bool has_succeeded) {
  luaL_checkstack(state, 1, "too many results");
  lua_pushboolean(state, has_succeeded ? 1 : 0);
  lua_insert(state, 1);
  return lua_gettop(state);
}

// As in Redis, the error of a command becomes its text.
int base_pcall(lua_State* state) {
  luaL_checkany(state, 1);
  const bool has_succeeded = call_protected(state, lua_gettop(state) - 1);
  if (!has_succeeded && lua_istable(state, 1)) {
    lua_getfield(state, 1, "err");
    lua_remove(state, lua_isstring(state, 2) != 0 ? 1 : 2);
  }
  return return_with_status(state, has_succeeded);
}

// Lua's own calls the handler where the error is raised, which can be where no steps are counted.
int base_xpcall(lua_State* state) {
  luaL_checkany(state, 2);
  lua_settop(state, 2);
  lua_insert(state, 1);
  if (call_protected(state, 0)) {
    lua_remove(state, 1);
    return return_with_status(state, true);
  }
  call_protected(state, 1);
  lua_settop(state, 1);
  return return_with_status(state, false);
}

int base_tostring(lua_State* state) {
  luaL_checkany(state, 1);
  if (luaL_callmeta(state, 1, "__tostring") == 0) push_description(state, 1);
  return 1;
}

// Lua's own overflows when it computes the number of results.
int base_unpack(lua_State* state) {
  luaL_checktype(state, 1, LUA_TTABLE);
  const std::int64_t first = luaL_optint(state, 2, 1);
  const std::int64_t last =
      lua_isnoneornil(state, 3) ? static_cast<int>(lua_objlen(state, 1)) : luaL_checkint(state, 3);
  if (first > last) return 0;
  const std::int64_t count = last - first + 1;
  if (count > LUAI_MAXCSTACK || lua_checkstack(state, static_cast<int>(count)) == 0) {
    raise(state, "too many results to unpack");
  }
  for (std::int64_t at = first; at <= last; ++at) lua_rawgeti(state, 1, static_cast<int>(at));
  return static_cast<int>(count);
}

int change_unless_sealed(lua_State* state) {
  refuse_if_sealed(state, 1);
  return call_standard(state);
}

// A script cannot control the collector. It can only ask how much it has allocated.
int base_collectgarbage(lua_State* state) {
  const bool counts = std::string_view(luaL_optstring(state, 1, "collect")) == "count";
  lua_pushnumber(state,
                 counts ? static_cast<lua_Number>(sandbox_of(state).used_bytes()) / 1024 : 0);
  return 1;
}

constexpr std::array base_functions{
    Function{"assert"},
    Function{"collectgarbage", base_collectgarbage},
    Function{"error", nullptr, 8, 16},
    Function{"getmetatable"},
    Function{"pcall", base_pcall},
    Function{"rawequal"},
    Function{"rawget"},
    Function{"rawset", change_unless_sealed},
    Function{"select"},
    Function{"setmetatable", change_unless_sealed},
    Function{"tonumber", nullptr, 20, 2},
    Function{"tostring", base_tostring, 40},
    Function{"unpack", base_unpack},
    Function{"xpcall", base_xpcall},
};

}  // namespace

std::string_view push_description(lua_State* state, int index) {
  if (lua_isstring(state, index) != 0) {
    lua_pushvalue(state, index);
  } else if (lua_isnil(state, index)) {
    lua_pushliteral(state, "nil");
  } else if (lua_isboolean(state, index)) {
    lua_pushstring(state, lua_toboolean(state, index) != 0 ? "true" : "false");
  } else {
    const auto address = std::bit_cast<std::uintptr_t>(lua_topointer(state, index));
    const auto offset_in_arena = static_cast<std::uint32_t>(address);
    lua_pushstring(
        state, fmt::format("{}: {:#010x}", luaL_typename(state, index), offset_in_arena).c_str());
  }
  return text_at(state, -1);
}

void push_base_library(lua_State* state) {
  push_library(state, base_functions, "_G");
  // These do no more than an instruction.
  for (const char* const name : {"_VERSION", "ipairs", "next", "pairs", "type"}) {
    lua_getglobal(state, name);
    lua_setfield(state, -2, name);
  }
}

}  // namespace piccolo::store::lua
