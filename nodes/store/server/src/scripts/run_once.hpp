#pragma once

// From data version 3 on, a script runs on tentative data, and its writes are then executed for
// good, unless it has met a limit.

#include <cstdint>

#include "keyspace/executor.hpp"
#include "scripts/frozen/globals.hpp"

namespace piccolo::store::lua {

// Returns the steps that it took. `ignores_quota`: it may also write above the quota, by
// `ScriptLimits::write_bytes`.
std::uint64_t run_once(Job& job, bool ignores_quota);

// Whether the scripts of the present entry have together reached a limit.
bool has_spent_entry(Executor& executor) noexcept;

}  // namespace piccolo::store::lua
