#include "scripts/frozen/sandbox.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace piccolo::store::lua {
namespace {

constexpr const char* read_only = "Attempt to modify a readonly table";

// The upvalues are the `Function`, and Lua's own function of this name.
int call_function(lua_State* state) {
  const auto& function = *static_cast<const Function*>(lua_touserdata(state, lua_upvalueindex(1)));
  const int arguments = lua_gettop(state);
  std::size_t bytes = 0;
  for (int index = 1; index <= arguments; ++index) {
    if (lua_type(state, index) == LUA_TSTRING) bytes += lua_objlen(state, index);
  }
  spend(state,
        function.steps + 2 * static_cast<unsigned>(arguments) + bytes / function.bytes_per_step);
  try {
    const std::size_t buffer_bytes = run_of(state).buffer_bytes;
    const int results = function.body != nullptr ? function.body(state) : call_standard(state);
    run_of(state).buffer_bytes = buffer_bytes;
    spend(state, static_cast<std::uint64_t>(results));
    return results;
  } catch (const std::exception&) {
    // Lua would turn it into an error of the script, on this member alone.
    run_of(state).exception = std::current_exception();
  }
  stop(state, Stop::exception);
}

int refuse_change(lua_State* state) { raise(state, read_only); }

}  // namespace

Sandbox& sandbox_of(lua_State* state) noexcept {
  void* owner = nullptr;
  lua_getallocf(state, &owner);
  return *static_cast<Sandbox*>(owner);
}

void raise_top(lua_State* state) {
  lua_error(state);
  std::unreachable();
}

void raise(lua_State* state, std::string_view message) {
  luaL_where(state, 1);
  push_text(state, message);
  lua_concat(state, 2);
  raise_top(state);
}

void stop(lua_State* state, Stop why) {
  Run& run = run_of(state);
  if (run.stop == Stop::none) run.stop = why;
  raise_top(state);  // any value will do
}

void spend(lua_State* state, std::uint64_t steps) {
  Sandbox& sandbox = sandbox_of(state);
  Run& run = sandbox.run;
  run.steps += std::min(steps, run.steps_max + 1);
  if (run.steps > run.unchecked_steps) sandbox.check();
}

void use_buffer(lua_State* state, std::size_t bytes) {
  Run& run = run_of(state);
  run.buffer_bytes += bytes;
  if (run.buffer_bytes > run.buffer_bytes_max) stop(state, Stop::memory);
}

std::uint64_t instruction_steps(const Run& run) noexcept {
  return 1 + run.longest_text / 1024 + run.largest_block / 65'536 + run.longest_lookup / 32;
}

void push_text(lua_State* state, std::string_view text) {
  spend(state, text.size() / 64 + run_of(state).longest_lookup / 32);
  lua_pushlstring(state, text.empty() ? "" : text.data(), text.size());
}

bool make_exact(lua_State* state, int index) {
  if (lua_type(state, index) != LUA_TNUMBER || !run_of(state).has_exact_integers) return false;
  const lua_Number number = lua_tonumber(state, index);
  const lua_Number size = number < 0 ? -number : number;
  if (size < 1e14 || size >= 0x1p53 || static_cast<lua_Number>(to_integer(number)) != number)
    return false;
  luaL_checkstack(state, 1, "number");
  lua_pushstring(state, fmt::format_int(to_integer(number)).c_str());
  lua_replace(state, index < 0 && index > LUA_REGISTRYINDEX ? index - 1 : index);
  return true;
}

std::string_view text_at(lua_State* state, int index) {
  make_exact(state, index);
  std::size_t size = 0;
  const char* const text = lua_tolstring(state, index, &size);
  return {text, size};
}

std::string_view check_text(lua_State* state, int index) {
  make_exact(state, index);
  std::size_t size = 0;
  const char* const text = luaL_checklstring(state, index, &size);
  return {text, size};
}

std::int64_t to_integer(lua_Number number) noexcept {
  const bool fits = number >= -0x1p63 && number < 0x1p63;
  return fits ? static_cast<std::int64_t>(number) : std::numeric_limits<std::int64_t>::min();
}

void push_library(lua_State* state, std::span<const Function> functions, const char* standard) {
  lua_createtable(state, 0, static_cast<int>(functions.size()));
  for (const Function& function : functions) {
    lua_pushlightuserdata(state, const_cast<Function*>(&function));
    if (standard != nullptr) {
      lua_getglobal(state, standard);
      lua_getfield(state, -1, function.name);
      lua_remove(state, -2);
    }
    lua_pushcclosure(state, call_function, standard != nullptr ? 2 : 1);
    lua_setfield(state, -2, function.name);
  }
}

int call_standard(lua_State* state) { return lua_tocfunction(state, lua_upvalueindex(2))(state); }

void seal(lua_State* state) {
  lua_newtable(state);
  lua_createtable(state, 0, 3);
  lua_pushvalue(state, -3);
  lua_setfield(state, -2, "__index");
  lua_pushcfunction(state, refuse_change);
  lua_setfield(state, -2, "__newindex");
  lua_pushvalue(state, -2);
  lua_setfield(state, -2, "__metatable");
  lua_setmetatable(state, -2);
  lua_remove(state, -2);
}

void refuse_if_sealed(lua_State* state, int index) {
  if (lua_isnone(state, index) || luaL_getmetafield(state, index, "__newindex") == 0) return;
  if (lua_tocfunction(state, -1) == refuse_change) {
    lua_pushstring(state, read_only);
    raise_top(state);
  }
  lua_pop(state, 1);
}

}  // namespace piccolo::store::lua
