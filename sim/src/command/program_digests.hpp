#pragma once

// The files of existing programs in a repro file, and what has become of them. Each function that
// reports changes returns lines that begin with "warning:".

#include <optional>
#include <span>
#include <string>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// Prepares a scenario with a `repro` for being written to `file`: records the digests of the files
// that its run `loaded` and that its commands name, and makes its directories relative to `file`,
// or absolute if there is none. Removes the programs and returns false if TOML cannot hold them.
bool record_programs(Scenario& scenario, std::span<const std::string> loaded,
                     const std::optional<std::string>& file);

// If the repro file has been moved away from its programs, and the working directory has them, they
// start there.
void find_moved_programs(Scenario& scenario);

// For the commands that are not as `recorded`, and the files that have changed.
std::string program_changes(const Scenario& scenario, const Programs& recorded);

// For the files that a run has `loaded` in place of a recorded one with the same name.
std::string replaced_files(const Scenario& scenario, std::span<const std::string> loaded);

}  // namespace piccolo::sim
