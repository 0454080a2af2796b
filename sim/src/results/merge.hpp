#pragma once

// Merges the logs of a campaign's shards. The result is the same as that of a campaign without
// shards.

#include <span>
#include <string>

#include "results/report.hpp"

namespace piccolo::sim {

// Throws UsageError if a file is not a complete log, if the logs are from different campaigns, or
// if a shard is missing or duplicate. The memory does not depend on the number of failures.
Report merge_logs(std::span<const std::string> paths);

}  // namespace piccolo::sim
