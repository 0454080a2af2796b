#pragma once

// Adds counts to a .gcda file of the real machine, as the runtime of gcc or clang does. It takes
// the same lock, so that workers and real processes can share a file.

#include <cstdint>

#include "coverage/counter_layout.hpp"

namespace piccolo::posix {

// `runs` is the number of processes that the counts are from. A file of another compilation is
// replaced, unless the .gcno file beside it shows that the program is the outdated one. GCOV_PREFIX
// and GCOV_PREFIX_STRIP of this process change the path. If the file cannot be written, the user
// gets a warning.
void add_to_gcda_file(const CoveredUnit& unit, const Counts& counts, std::uint32_t runs);

}  // namespace piccolo::posix
