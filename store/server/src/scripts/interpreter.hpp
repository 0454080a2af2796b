#pragma once

// Compiles and runs scripts. Each begins with the same memory, byte for byte, so what it does
// depends only on its text, its arguments and the keyspace.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "keyspace/call.hpp"

namespace piccolo::store::lua {

struct Script {
  std::string_view sha;
  std::string_view code;  // without a `#!` line
  Origin origin = Origin::script;
};

struct Outcome {
  bool has_compiled = false;
  std::uint64_t steps = 0;
};

// Appends a reply only if the script does not compile.
Outcome compile_script(const Script& script, const Call& call);
// The request of `call` has the keys from position 3 on, and then the other arguments. Appends one
// reply.
Outcome run_script(const Script& script, const Call& call, std::size_t keys);

}  // namespace piccolo::store::lua
