#pragma once

// The invariant `durable`: if the power failed now, the server would start with all that it has
// promised. An audit copies the disk, undoes changes that are not synced, and opens the copy.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "piccolo/consensus/world/ledger.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

// Whose files the members have.
struct AuditedFiles {
  std::string application;  // empty for the store
  // Loads the snapshot of opened files, and returns what is wrong with its content. `data` is the
  // digest that the members have reported after its last entry.
  std::function<Task<std::string>(store::ServerFiles* files, std::uint64_t data)> check_snapshot;
};

class DiskAudits {
 public:
  // An audit costs as much as some hundred events. So it happens at one in this many occasions.
  enum class Occasion : std::uint8_t {
    disk_failed = 2,       // the first promise after an error
    entries_replaced = 3,  // the first acknowledgement after a truncation or a snapshot
    restarted = 8,         // the first one after a start
    voted = 16,
    names_changed = 48,  // of files
    acknowledged = 160,
  };

  DiskAudits(Simulation& sim, const ConsensusLedger& ledger, AuditedFiles files);

  void consider(Occasion occasion, std::size_t node, const ServerPromises& promises);
  std::uint64_t count() const noexcept { return count_; }

 private:
  void audit(Occasion occasion, std::size_t node, const ServerPromises& promises);

  Simulation& sim_;
  const ConsensusLedger& ledger_;
  const AuditedFiles files_;
  const bool is_on_;
  Draws draws_;
  std::uint64_t count_ = 0;
};

}  // namespace piccolo::sim
