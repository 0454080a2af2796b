#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "scripts/frozen/libraries.hpp"

namespace piccolo::store::lua {
namespace {

std::int64_t checked_length(lua_State* state) {
  luaL_checktype(state, 1, LUA_TTABLE);
  return static_cast<int>(lua_objlen(state, 1));
}

// For the items from the position in argument 2 to the end.
void spend_on_moves(lua_State* state) {
  const std::int64_t moves = checked_length(state) - luaL_checkint(state, 2);
  spend(state, 2 * static_cast<std::uint64_t>(std::max<std::int64_t>(moves, 0)));
}

int table_remove(lua_State* state) {
  if (!lua_isnoneornil(state, 2)) spend_on_moves(state);
  return call_standard(state);
}

int table_maxn(lua_State* state) {
  spend(state, run_of(state).largest_block / 4);
  return call_standard(state);
}

int table_concat(lua_State* state) {
  const std::string_view separator = lua_isnoneornil(state, 2) ? "" : check_text(state, 2);
  const std::int64_t length = checked_length(state);
  const std::int64_t last = lua_isnoneornil(state, 4) ? length : luaL_checkint(state, 4);
  std::string result;
  for (std::int64_t at = luaL_optint(state, 3, 1); at <= last; ++at) {
    lua_rawgeti(state, 1, static_cast<int>(at));
    if (lua_isstring(state, -1) == 0) {
      return luaL_error(state, "invalid value (%s) at index %d in table for 'concat'",
                        luaL_typename(state, -1), static_cast<int>(at));
    }
    const unsigned steps = lua_type(state, -1) == LUA_TNUMBER ? 40 : 4;
    const std::string_view item = text_at(state, -1);
    spend(state, steps + (item.size() + separator.size()) / 8);
    use_buffer(state, item.size() + separator.size());
    result += item;
    if (at != last) result += separator;
    lua_pop(state, 1);
  }
  push_text(state, result);
  return 1;
}

// The upvalue is the script's function, or nil.
int compare_items(lua_State* state) {
  spend(state, 8 + instruction_steps(run_of(state)));
  if (lua_isnil(state, lua_upvalueindex(1))) {
    lua_pushboolean(state, lua_lessthan(state, 1, 2));
  } else {
    lua_pushvalue(state, lua_upvalueindex(1));
    lua_insert(state, 1);
    lua_call(state, 2, 1);
  }
  return 1;
}

int table_sort(lua_State* state) {
  if (!lua_isnoneornil(state, 2)) luaL_checktype(state, 2, LUA_TFUNCTION);
  lua_settop(state, 2);
  lua_pushcclosure(state, compare_items, 1);
  return call_standard(state);
}

constexpr std::array table_functions{
    Function{"concat", table_concat}, Function{"getn"},
    Function{"insert", table_insert}, Function{"maxn", table_maxn},
    Function{"remove", table_remove}, Function{"sort", table_sort},
};

}  // namespace

int table_insert(lua_State* state) {
  if (lua_gettop(state) == 3) spend_on_moves(state);
  return call_standard(state);
}

void push_table_library(lua_State* state) { push_library(state, table_functions, "table"); }

}  // namespace piccolo::store::lua
