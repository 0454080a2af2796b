#pragma once

// Scripts in entries of data version 2, which every member runs, and runs again after a restart.
// Each begins with the same memory, byte for byte, so what it does depends only on its text, its
// arguments and the keyspace. README.md says what that freezes.

#include <cstdint>

#include "scripts/frozen/globals.hpp"

namespace piccolo::store::lua {

// Returns the steps that it took.
std::uint64_t replay(Job& job);

}  // namespace piccolo::store::lua
