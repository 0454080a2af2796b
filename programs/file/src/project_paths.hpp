#pragma once

// Keeps the place of a project out of its repro files, so that they work in any checkout.

#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "run/input_digests.hpp"

namespace piccolo::programs {

// Absolute and without links, as far as the current tree has it. Empty is the working directory.
std::string real_directory(const std::string& directory);

// The paths of its image and its bind mounts are written relative to its `directory`.
void make_sources_absolute(sim::ProgramSection& section);
// The paths of the machine from which its hosts get files.
std::vector<std::string*> sources_of(sim::ProgramSection& section);

// Writes the entries of each `path` that are inside the project as `$PWD/venv/bin`.
void make_paths_relative(sim::Programs& programs, const sim::Project& project);
// The value of `PATH` for a section: `$PWD` is its directory.
std::string search_path_of(const sim::ProgramSection& section);

// If the repro file has been moved away from its programs, and the working directory has them, they
// start there.
void find_moved_programs(sim::Scenario& scenario);
// A repro file names its directory through those of `--out`, which runs cannot see.
void bypass_hidden_directories(sim::Programs& programs);
// If files of the repro are gone, its programs may be elsewhere on this machine: adds the
// directories of the user's `PATH` to those of the file.
void extend_paths_of_repro(sim::Scenario& scenario, const sim::Project& project);

}  // namespace piccolo::programs
