#pragma once

// `@call`, `@return` and `@failed`: collects the history, and checks it at the end of the run.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "judge.hpp"
#include "piccolo/sim/client_operation.hpp"

namespace piccolo::programs {

class Calls {
 public:
  explicit Calls(Judge& judge) noexcept : judge_(judge) {}

  // `fields`: those of the line.
  void call(const LineOrigin& origin, std::span<const std::string> fields);
  void returned(const LineOrigin& origin, std::span<const std::string> fields);
  void failed(const LineOrigin& origin, const std::string& id);
  // The program has ended. The results of its open calls stay unknown, and their IDs are free.
  void forget_ids(ProcessId process) noexcept { open_.erase(process); }
  void forget_id(ProcessId process, const std::string& id) { open_[process].erase(id); }
  // The end of the run calls it, too.
  void check();
  std::uint64_t acknowledged_writes() const noexcept { return acknowledged_writes_; }

 private:
  void begin_history();
  // Null if the program has no open call with this ID.
  sim::ClientOperation* end(const LineOrigin& origin, const std::string& id);

  Judge& judge_;
  std::vector<sim::ClientOperation> operations_;
  std::map<ProcessId, std::unordered_map<std::string, std::size_t>> open_;  // indices, by ID
  std::uint64_t events_ = 0;
  std::uint64_t checked_events_ = 0;
  std::uint64_t returned_ = 0;
  std::uint64_t acknowledged_writes_ = 0;
  std::uint64_t unchecked_ = 0;  // calls that have returned since the last check
  std::uint64_t unchecked_during_faults_ = 0;
  bool has_observation_ = false;
};

}  // namespace piccolo::programs
