#pragma once

// Runs a seed in a new process of the same program, where memory addresses differ.

#include <optional>

#include "piccolo/sim/detail/recording.hpp"
#include "results/report.hpp"

namespace piccolo::sim {

// Runs `replay_command` and reads the recording. Returns nothing if this fails, or takes longer
// than `patience` (CPU time; 0 for no limit).
std::optional<Recording> record_in_new_process(const CampaignHead& head, std::uint64_t seed,
                                               Duration patience);
// The same, but only its trace hash.
std::optional<std::uint64_t> hash_in_new_process(const CampaignHead& head, std::uint64_t seed,
                                                 Duration patience);

}  // namespace piccolo::sim
