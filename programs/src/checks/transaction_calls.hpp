#pragma once

// `@call ID txn ...` and its result: collects the transactions, and checks their isolation at the
// end of the run.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "judge.hpp"
#include "piccolo/sim/transactions.hpp"

namespace piccolo::programs {

class TransactionCalls {
 public:
  explicit TransactionCalls(Judge& judge) noexcept : judge_(judge) {}

  // `fields`: those of the line.
  void call(const LineOrigin& origin, std::span<const std::string> fields);
  bool is_open(ProcessId process, const std::string& id) const;
  // For these two, the ID must be open.
  void returned(const LineOrigin& origin, std::span<const std::string> fields);
  void failed(const LineOrigin& origin, const std::string& id);
  // The outcome stays unknown, and the ID is free.
  void forget_id(ProcessId process, const std::string& id) { open_[process].erase(id); }
  void forget_ids(ProcessId process) noexcept { open_.erase(process); }
  // The end of the run calls it, too.
  void check();

 private:
  void begin_history();
  sim::ListTransaction& end(ProcessId process, const std::string& id);

  Judge& judge_;
  std::vector<sim::ListTransaction> history_;
  std::vector<std::pair<LineOrigin, std::string>> calls_;  // origin and ID, by transaction
  std::map<ProcessId, std::unordered_map<std::string, std::size_t>> open_;     // indices, by ID
  std::unordered_map<std::string, std::unordered_set<std::string>> appended_;  // by key
  std::uint64_t events_ = 0;
  std::uint64_t checked_events_ = 0;
  std::uint64_t committed_ = 0;
  std::uint64_t unchecked_ = 0;  // commits since the last check
  std::uint64_t unchecked_during_faults_ = 0;
  bool has_read_ = false;
};

}  // namespace piccolo::programs
