#pragma once

// Arguments that are a seed, or a repro file or bundle written by `shrink`.

#include <string>
#include <string_view>

#include "command/world_flags.hpp"

namespace piccolo::sim {

// Adds the argument SEED and the option --nearby. Call it after `add_world_flags`.
void add_seed_or_repro(args::Command& command, std::string& word, WorldFlags& flags);

// Reads a seed. If `word` is a file name, returns the seed in its section `[repro]` and sets
// `flags.scenario`. Throws UsageError if `word` is neither of them.
std::uint64_t seed_or_repro(const std::string& word, WorldFlags& flags,
                            std::span<const WorldDescription> worlds);

// A file as an argument that `seed_or_repro` takes for one, quoted for a shell.
std::string file_word(const std::string& file);

// For --nearby: replaces the scenario of a repro file. Throws UsageError.
void choose_nearby_run(const std::string& number, ChosenWorld& chosen);

// A line that begins with "warning:" for each file of the project that has changed since the repro
// file was written.
std::string warnings_about_inputs(const ChosenWorld& chosen);

}  // namespace piccolo::sim
