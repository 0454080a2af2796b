#include "scripts/sandbox.hpp"

#include <algorithm>
#include <cstring>
#include <limits>
#include <new>
#include <utility>

#include "keyspace/hash.hpp"
#include "scripts/instruction_costs.hpp"
#include "scripts/string_costs.hpp"

namespace piccolo::store::lua {
namespace {

constexpr int default_hook_period = 100;
constexpr const char* read_only = "Attempt to modify a readonly table";

void count_instructions(lua_State* state, lua_Debug* frame);

void set_hook_period(Sandbox& sandbox, int instructions) noexcept {
  sandbox.run.hook_period = instructions;
  lua_sethook(sandbox.state, count_instructions, LUA_MASKCOUNT, instructions);
}

void weigh_newest_block(Sandbox& sandbox) noexcept {
  Run& run = sandbox.run;
  const StringCosts costs = costs_of_string(run.newest_block, std::exchange(run.newest_bytes, 0));
  run.steps += costs.lookup_steps;
  run.longest_lookup = std::max(run.longest_lookup, costs.lookup_steps);
  run.longest_text = std::max(run.longest_text, costs.weighted_bytes);
  if (run.hook_period > 1 && instruction_steps(run) > 16) set_hook_period(sandbox, 1);
}

// The next instruction is a sample of those since the last call. The period varies, so that a loop
// cannot keep step with it.
void count_instructions(lua_State* state, lua_Debug* frame) {
  Sandbox& sandbox = sandbox_of(state);
  const auto instructions = static_cast<std::uint64_t>(sandbox.run.hook_period);
  weigh_newest_block(sandbox);
  spend(state, instructions * (instruction_steps(sandbox.run) + hidden_steps(state, *frame)));
  if (sandbox.run.hook_period == 1) return;
  const auto spread = static_cast<int>(mixed(sandbox.run.steps, 0) % default_hook_period);
  set_hook_period(sandbox, default_hook_period / 2 + spread);
}

void* reallocate(void* owner, void* block, std::size_t old_bytes, std::size_t bytes) noexcept {
  if (bytes <= old_bytes) return bytes == 0 ? nullptr : block;
  Sandbox& sandbox = *static_cast<Sandbox*>(owner);
  Run& run = sandbox.run;
  void* const larger = sandbox.arena.allocate(bytes);
  if (larger == nullptr) {
    if (run.stop == Stop::none) run.stop = Stop::memory;
    return nullptr;
  }
  run.steps += 8 + bytes / 32;
  run.largest_block = std::max(run.largest_block, bytes);
  weigh_newest_block(sandbox);
  if (old_bytes != 0) return std::memcpy(larger, block, old_bytes);
  clear_header(larger, bytes);
  run.newest_block = larger;
  run.newest_bytes = bytes;
  return larger;
}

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
    const int results = function.body != nullptr ? function.body(state) : call_standard(state);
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

Sandbox::Sandbox() {
  state = lua_newstate(reallocate, this);
  if (state == nullptr) throw std::bad_alloc();
  lua_gc(state, LUA_GCSTOP, 0);
  // Allocates the buffer of `..`. As a new block, a script could make it look like a string.
  lua_pushliteral(state, "a");
  lua_pushliteral(state, "b");
  lua_concat(state, 2);
  lua_pop(state, 1);
}

void Sandbox::reset() noexcept {
  arena.rewind();
  run = {};
  set_hook_period(*this, default_hook_period);
}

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
  Run& run = run_of(state);
  run.steps += std::min(steps, script_steps_max + 1);
  if (run.steps > script_steps_max) stop(state, Stop::steps);
}

std::uint64_t instruction_steps(const Run& run) noexcept {
  return 1 + run.longest_text / 1024 + run.largest_block / 65'536 + run.longest_lookup / 32;
}

void push_text(lua_State* state, std::string_view text) {
  spend(state, text.size() / 64 + run_of(state).longest_lookup / 32);
  lua_pushlstring(state, text.empty() ? "" : text.data(), text.size());
}

std::string_view text_at(lua_State* state, int index) {
  std::size_t size = 0;
  const char* const text = lua_tolstring(state, index, &size);
  return {text, size};
}

std::string_view check_text(lua_State* state, int index) {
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
