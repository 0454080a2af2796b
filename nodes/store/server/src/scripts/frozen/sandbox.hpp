#pragma once

// What the functions that scripts call have in common: the state of the running script, the count
// of its steps, and the way in which they are registered. Errors of Lua are C++ exceptions.

#include <cstddef>
#include <cstdint>
#include <exception>
#include <lua5.1/lua.hpp>
#include <optional>
#include <span>
#include <string_view>

#include "keyspace/call.hpp"
#include "scripts/frozen/limits.hpp"

namespace piccolo::store::lua {

// Why a script must end. It cannot catch this.
enum class Stop : std::uint8_t { none, steps, memory, exception, host };

// Of one script.
struct Run {
  const Call* call = nullptr;
  Origin origin = Origin::script;
  bool has_exact_integers = false;  // never in data version 2
  int protocol = 2;                 // redis.setresp
  std::optional<std::uint64_t> random_state = {};

  std::uint64_t steps = 0;
  std::uint64_t steps_max = script_steps_max;
  std::uint64_t unchecked_steps = script_steps_max;  // beyond them, `Sandbox::check` is called
  std::size_t buffer_bytes = 0;                      // see `use_buffer`
  std::size_t buffer_bytes_max = SIZE_MAX;
  std::size_t longest_text = 0;
  std::uint64_t longest_lookup = 0;
  std::size_t largest_block = 0;
  const void* newest_block = nullptr;  // not yet weighed, unless its size is 0
  std::size_t newest_bytes = 0;
  int hook_period = 0;  // in instructions

  std::uint64_t added_instructions = 0;  // by ../exact_concat.cpp; they are no steps
  Stop stop = Stop::none;
  std::exception_ptr exception = {};
  int error_line = 0;
  bool has_returned = false;
};

// The owner of a state, and the user data of its allocator.
class Sandbox {
 public:
  // Stops the script, or raises `run.unchecked_steps`.
  virtual void check() = 0;
  // For a limit of a library that Redis does not have. It does not return.
  virtual void refuse(std::string_view error) = 0;
  // That the script has allocated.
  virtual std::size_t used_bytes() const noexcept = 0;

  Run run;
  lua_State* state = nullptr;

 protected:
  Sandbox() = default;
  ~Sandbox() = default;
};

Sandbox& sandbox_of(lua_State* state) noexcept;
inline Run& run_of(lua_State* state) noexcept { return sandbox_of(state).run; }

// Raises the value on top of the stack, or a message with the place in the script.
[[noreturn]] void raise_top(lua_State* state);
[[noreturn]] void raise(lua_State* state, std::string_view message);
[[noreturn]] void stop(lua_State* state, Stop why);

// Counts steps, and stops the script at the limit.
void spend(lua_State* state, std::uint64_t steps);
// Counts memory outside of Lua, until the running function of a library returns. In data version 2,
// only the steps limit it.
void use_buffer(lua_State* state, std::size_t bytes);
// The steps of one instruction. It may copy or compare a whole string, or search a whole table, and
// Lua does not tell which. So they rise with the largest ones that the script has had.
std::uint64_t instruction_steps(const Run& run) noexcept;

void push_text(lua_State* state, std::string_view text);
// Lua prints 14 digits, but fencing numbers have 16. With `has_exact_integers`, this replaces a
// longer whole number below 2^53 with its text, and then returns true.
bool make_exact(lua_State* state, int index);
// Of a string or a number. Other values are empty for `text_at`, and an error for `check_text`.
std::string_view text_at(lua_State* state, int index);
std::string_view check_text(lua_State* state, int index);
// Numbers out of range become the lowest one, as in Redis on x86-64.
std::int64_t to_integer(lua_Number number) noexcept;

struct Function {
  const char* name = nullptr;
  // Null: that of Lua's own library, which another one can use with `call_standard`.
  lua_CFunction body = nullptr;
  unsigned steps = 8;              // of each call
  unsigned bytes_per_step = 1024;  // of its arguments
};

// Pushes a table of functions. `standard`: the name of Lua's own library, or null.
void push_library(lua_State* state, std::span<const Function> functions, const char* standard);
int call_standard(lua_State* state);

// Replaces the table on top of the stack with a read-only view of it.
void seal(lua_State* state);
void refuse_if_sealed(lua_State* state, int index);

}  // namespace piccolo::store::lua
