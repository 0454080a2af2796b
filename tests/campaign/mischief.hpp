#pragma once

// A small world whose only node misbehaves on the seeds that a test chooses.

#include <functional>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::campaign_test {

enum class Deed {
  nothing,
  break_invariant,
  fail_assertion,
  dereference_null,
  call_exit,          // with exit code 3
  close_descriptors,  // all of them
  reuse_descriptors,  // closes all of them, and reuses their numbers for its own socket
  terminate,          // by an exception that leaves a noexcept function
  loop,               // endlessly, without an await
  write_and_crash,    // much output on standard error
  dawdle,             // takes 600 ms of real time
  throw_in_build,     // throws std::invalid_argument
};

using Deeds = std::function<Deed(std::uint64_t seed)>;

// One host, one node and no faults. The few events differ between seeds.
sim::WorldDescription mischief(Deeds deeds);

// Returns `deed` for the seeds that are multiples of `every`, and nothing for the others.
Deeds on_every(std::uint64_t every, Deed deed);

// Counts the calls of its build function in this process, and puts the count into the trace.
sim::WorldDescription forgetful_world();
// The same, but puts the count into a counter of the world instead.
sim::WorldDescription miscounting_world();

sim::CampaignResult run(const sim::WorldDescription& world, const sim::CampaignOptions& options);
// The multiples of `every` from 1 to `last`.
sim::CampaignOptions options_for(std::uint64_t last, unsigned jobs, bool fork = true);

}  // namespace piccolo::campaign_test
