#pragma once

// Reads option values: seeds, shards, jobs, times. Invalid values throw UsageError, which names the
// option and the fix.

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

// Returns nothing unless the whole text is a number without a sign.
std::optional<std::uint64_t> number_in(std::string_view text, int base);

// Reads "7" or, in hexadecimal, "0x1f".
std::uint64_t parse_seed(std::string_view option, std::string_view text);
SeedRange parse_seeds(std::string_view text);  // "1..1000", or a single seed

// Adds the first 13 digits of the commit hash to the seeds, so that each commit has different
// seeds. With 13 digits, JSON readers that use floating point do not round the seeds.
SeedRange seeds_from_commit(std::string_view commit, const SeedRange& seeds);

unsigned parse_jobs(std::string_view text);  // 0: as many as the CPUs and the memory allow
Duration parse_budget(std::string_view option, std::string_view text);
std::uint64_t parse_failures_max(std::string_view text);
std::uint32_t parse_check_share(std::string_view text);  // "5%" or "all"; in parts per million

// The shard of this process. `text` is the value of --shard, such as "2/8" or "none". If it is not
// set, the environment variables of clusters and CI systems are used.
struct ChosenShard {
  Shard shard;
  std::string origin;  // "--shard", or the names of the variables; empty without sharding
};
ChosenShard choose_shard(const std::optional<std::string>& text);

}  // namespace piccolo::sim
