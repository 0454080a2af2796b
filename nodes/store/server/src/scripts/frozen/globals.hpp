#pragma once

// The environment of a script, and the steps of running one. All but `error_on_stack` and
// `error_reply` raise Lua errors.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {

struct Script {
  std::string_view sha;
  std::string_view code;  // without a `#!` line
  Origin origin = Origin::script;
};

// Appends one reply to `call`; if it only compiles, only an error.
struct Job {
  const Script& script;
  const Call& call;
  // The request has so many keys from position 3 on, and then the other arguments. Empty: only
  // compile.
  std::optional<std::size_t> keys;
  bool has_compiled = false;
};

struct Library {
  const char* name;
  void (*push)(lua_State*);
};

// Uses the slots 1 and 2 of the registry.
void install_globals(lua_State* state, std::span<const Library> libraries);

// The error handler of a script.
int note_error_line(lua_State* state);
// Pushes the error handler and the script.
void compile(lua_State* state, std::string_view code);
// Calls those, and appends the result to the replies.
void call_script(lua_State* state, const Call& call, std::size_t keys);

// Begins with a code such as "ERR". Empty if the script was stopped, which describing it can cause.
std::string error_on_stack(lua_State* state);
// Adds the place in the script.
std::string error_reply(const Run& run, const Job& job, std::string text);

}  // namespace piccolo::store::lua
