#pragma once

// MULTI, EXEC and WATCH for the reference.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "store/reference/reference.hpp"

namespace piccolo::sim {

// One WATCH command.
struct KeyWatch {
  std::vector<std::string> keys;
  // It has begun after one of these entries: the last committed ones at its request and its reply.
  raft::Index earliest = 0;
  raft::Index latest = UINT64_MAX;
  bool has_failed = false;            // this one, or an earlier one
  std::shared_ptr<KeyWatch> earlier;  // that is still in force; may be null
};

struct Transaction {
  std::vector<CommandWords> commands;
  std::shared_ptr<KeyWatch> watch;  // the last one; may be null

  bool only_reads() const;
  // If EXEC sees the entries up to `after`. It may also abort for a key that is missing.
  bool must_abort(const ReferenceData& data, raft::Index after, bool is_in_entry) const;
  bool may_abort(const ReferenceData& data, raft::Index after) const;
  // The reply of EXEC, if it does not abort.
  std::string expect(const ReferenceRead& read) const;
  std::string expect(const ReferenceWrite& write) const;
};

}  // namespace piccolo::sim
