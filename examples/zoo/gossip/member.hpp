#pragma once

// Group membership by gossip, similar to SWIM (Das, Gupta, Motivala, 2002) without its indirect
// pings. Members ping each other, and every message contains all beliefs of its sender. A member
// that does not answer is suspected, and later considered dead. If it hears about that, it denies
// it with a higher incarnation.

#include <cstdint>
#include <vector>

#include "gossip/beliefs.hpp"
#include "piccolo/piccolo.hpp"

namespace piccolo::zoo {

enum class GossipMistake : std::uint8_t {
  none,
  no_refutation,      // a suspected member does not deny it
  stale_incarnation,  // the death of an earlier incarnation overrides the life of a later one
  speaks_for_others,  // a member increases the incarnation of a suspect that it hears from
  any_ack,            // accepts an acknowledgement of any ping, and repeatedly
  stale_suspicion,    // a rumour of a suspicion does not start its timer
};

struct Group {
  std::vector<Endpoint> members;
  std::size_t self = 0;
  GossipMistake mistake = GossipMistake::none;
};

// Runs until it is canceled.
Task<void> run_member(Env& env, Group group, Beliefs& told);

}  // namespace piccolo::zoo
