#pragma once

// Arguments that are a seed, or a repro file or bundle written by `shrink`.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "command/world_flags.hpp"
#include "search/shrink/last_run.hpp"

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

// Calls `record_last_run`, and adds the digests of what that run has read to the `repro` of
// `shrunk`. Returns the remarks of the run.
std::vector<std::string> complete_repro(const ChosenWorld& chosen, ShrinkResult& shrunk, bool fork,
                                        const std::optional<EvidencePlace>& place = {});

// A line that begins with "warning:" for each file of the project that has changed since the repro
// file was written.
std::string warnings_about_inputs(const ChosenWorld& chosen);

}  // namespace piccolo::sim
