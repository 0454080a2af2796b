#pragma once

// HTML reports. Each is a single file that loads nothing else.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

// Empty if this build can write pages; otherwise one line with the missing library and the fix.
std::string_view page_lacks() noexcept;

// The page of one run: a lane for each host, all packets, faults and log lines. `replay` is the
// command that repeats the run; it can be empty. Throws UsageError if `page_lacks`.
std::string run_page(const Recording& recording, std::string_view replay = {});

// A failing seed.
struct FoundFailure {
  std::uint64_t position = 0;  // among the seeds of the campaign, from 1
  std::uint64_t seed = 0;
  std::uint64_t signature = 0;  // index in `signatures`
};

// The page of a campaign. `report`: the output of `sim --json`. `found`: in the order of seeds.
// Throws UsageError if `page_lacks`.
std::string campaign_page(std::string_view report, std::span<const FoundFailure> found,
                          std::span<const std::string> signatures);

}  // namespace piccolo::sim
