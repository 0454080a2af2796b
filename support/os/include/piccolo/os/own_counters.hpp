#pragma once

// The coverage counters of this process, if it was built with `--coverage`. A forked worker needs
// these functions because it ends with `_exit`, which would lose all that its runs have counted.
// They do nothing in other builds.

namespace piccolo::os {

bool has_own_counters() noexcept;
// After a fork, because the parent writes what was counted until then.
void reset_own_counters() noexcept;
// Lets the compiler's runtime add them to the .gcda files. Call it only before the process ends.
void write_own_counters() noexcept;

}  // namespace piccolo::os
