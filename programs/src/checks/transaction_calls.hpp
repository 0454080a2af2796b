#pragma once

// `@call ID txn ...` and its result: collects the transactions, and checks their isolation at the
// end of the run.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "judge.hpp"
#include "piccolo/sim/transactions.hpp"

namespace piccolo::programs {

inline constexpr const char* transactions_check = "@call txn";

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
  std::uint64_t acknowledged_writes() const noexcept { return acknowledged_writes_; }
  // The present moment of the history, in the terms of `ListTransaction::began`.
  std::uint64_t position() const noexcept { return events_; }
  // Whether a transaction has read what another one appended after the set-up, and `is_meant`.
  bool has_read_append(
      const std::function<bool(const sim::ListTransaction& writer,
                               const sim::ListTransaction& reader)>& is_meant) const;

 private:
  void begin_history();
  sim::ListTransaction& end(ProcessId process, const std::string& id);

  Judge& judge_;
  std::vector<sim::ListTransaction> history_;
  std::vector<std::pair<LineOrigin, std::string>> calls_;  // origin and ID, by transaction
  std::map<ProcessId, std::unordered_map<std::string, std::size_t>> open_;  // indices, by ID
  // Indices, by key and value.
  std::unordered_map<std::string, std::unordered_map<std::string, std::size_t>> appended_;
  std::uint64_t events_ = 0;
  std::uint64_t checked_events_ = 0;
  std::uint64_t committed_ = 0;
  std::uint64_t acknowledged_writes_ = 0;
  std::uint64_t unchecked_ = 0;  // commits since the last check
  std::uint64_t unchecked_during_faults_ = 0;
  bool has_read_ = false;
};

}  // namespace piccolo::programs
