#pragma once

#include <string>

#include "piccolo/consensus/world/ledger.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::sim {

// Restores the backup, which must have the entries up to `committed`, and then a damaged copy of
// it, which must be refused. Returns what is wrong, or an empty string.
std::string complaint_about_backup(const std::string& backup, raft::Index committed,
                                   const ConsensusLedger& ledger, Draws& draws);

}  // namespace piccolo::sim
