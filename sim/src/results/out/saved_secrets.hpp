#pragma once

// Removes the known secrets from what programs have written or sent.

#include <filesystem>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

// Overwrites them with `*` in all files below the directory, and replaces them in names. A file
// that cannot be changed is removed.
void blank_secrets_below(const std::filesystem::path& directory);
// Also those that are spread over several packets.
void blank_secrets_in_payloads(Recording& recording);

}  // namespace piccolo::sim
