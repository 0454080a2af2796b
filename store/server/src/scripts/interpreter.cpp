#include "scripts/interpreter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <exception>
#include <memory>
#include <new>
#include <optional>
#include <utility>

#include "scripts/conversions.hpp"
#include "scripts/libraries.hpp"
#include "scripts/sandbox.hpp"

namespace piccolo::store::lua {
namespace {

// In the registry.
constexpr int globals_slot = 1;  // the table that `_G` is a view of
constexpr int describe_error_slot = 2;

constexpr std::size_t error_bytes_max = 4096;

constexpr std::array<std::pair<const char*, void (*)(lua_State*)>, 6> libraries{{
    {"bit", push_bit_library},
    {"cjson", push_json_library},
    {"math", push_math_library},
    {"redis", push_redis_library},
    {"string", push_string_library},
    {"table", push_table_library},
}};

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

// Lua's own libraries go into the original globals, which scripts cannot reach.
int install_globals(lua_State* state) {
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
  return 0;
}

struct PreparedSandbox : Sandbox {
  PreparedSandbox() {
    if (lua_cpcall(state, install_globals, nullptr) != 0) throw std::bad_alloc();
    arena.save();
    reset();
  }
};

struct Job {
  const Script& script;
  const Call& call;
  std::optional<std::size_t> keys;  // empty: only compile
  bool has_compiled = false;
};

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

// Leaves the result or the error on the stack.
int compile_and_run(lua_State* state) {
  Job& job = *static_cast<Job*>(lua_touserdata(state, 1));
  const std::string_view code = job.script.code;
  spend(state, compiling_steps(code));
  if (code.starts_with(LUA_SIGNATURE[0])) raise(state, "user_script:1: bytecode is not accepted");
  lua_pushcfunction(state, note_error_line);
  if (luaL_loadbuffer(state, code.data(), code.size(), "@user_script") != 0) raise_top(state);
  job.has_compiled = true;
  if (!job.keys) return 0;

  const RequestParser& request = job.call.request;
  set_arguments(state, "KEYS", request, 3, 3 + *job.keys);
  set_arguments(state, "ARGV", request, 3 + *job.keys, request.size());
  if (lua_pcall(state, 0, 1, -2) != 0) raise_top(state);
  try {
    encode_result(state, job.call.replies);
  } catch (const std::exception&) {
    run_of(state).exception = std::current_exception();
  }
  return 0;
}

// For the error on top of the stack.
std::string error_text(Sandbox& sandbox, const Job& job) {
  const Run& run = sandbox.run;
  std::string text;
  if (run.stop == Stop::none) {
    lua_rawgeti(sandbox.state, LUA_REGISTRYINDEX, describe_error_slot);
    lua_insert(sandbox.state, -2);
    lua_pcall(sandbox.state, 1, 1, 0);
    text = text_at(sandbox.state, -1);
  }
  if (run.stop == Stop::steps) {
    text = fmt::format("ERR the script exceeded the limit of {} steps", script_steps_max);
  } else if (run.stop == Stop::memory) {
    text = fmt::format("ERR the script exceeded the limit of {} MiB of memory",
                       memory_bytes_max >> 20U);
  }
  if (!job.has_compiled) return "ERR Error compiling script (new function): " + text.substr(4);
  if (run.error_line == 0) return text;
  return fmt::format("{} script: {}, on @user_script:{}.", text, job.script.sha, run.error_line);
}

Outcome perform(Job job) {
  thread_local PreparedSandbox sandbox;
  // Afterwards rather than before, so that the memory of a large script is returned at once.
  const std::unique_ptr<Sandbox, void (*)(Sandbox*)> resets(&sandbox,
                                                            [](Sandbox* used) { used->reset(); });
  sandbox.run.call = &job.call;
  sandbox.run.origin = job.script.origin;
  Reply& replies = job.call.replies;
  const std::size_t begin = replies.bytes().size();
  const bool has_failed = lua_cpcall(sandbox.state, compile_and_run, &job) != 0;
  if (sandbox.run.exception) std::rethrow_exception(sandbox.run.exception);
  if (has_failed) {
    replies.truncate(begin);
    replies.error(error_text(sandbox, job));
  }
  return {job.has_compiled, sandbox.run.steps};
}

}  // namespace

Outcome compile_script(const Script& script, const Call& call) {
  return perform({script, call, std::nullopt});
}

Outcome run_script(const Script& script, const Call& call, std::size_t keys) {
  return perform({script, call, keys});
}

}  // namespace piccolo::store::lua
