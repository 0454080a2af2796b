#pragma once

// The text of a failure.

#include <string>

#include "run/failure.hpp"

namespace piccolo::sim {

// Sets `Violation::detail`, `Violation::explanation` and `RunResult::value_path` from the data of
// the failure, if there is one. Call it again after a change of that data.
void describe_failure(RunResult& run);

// A heading, and a line for each step; without the last newline.
std::string path_text(const piccolo::detail::ValuePath& path);

}  // namespace piccolo::sim
