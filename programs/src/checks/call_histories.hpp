#pragma once

// `@call`, `@return` and `@failed`: passes each line to the history of registers or to that of
// transactions. The two share the IDs of a program.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "calls.hpp"
#include "check_table.hpp"
#include "transaction_calls.hpp"

namespace piccolo::programs {

class CallHistories final : public Check {
 public:
  explicit CallHistories(Judge& judge) noexcept : registers_(judge), transactions_(judge) {}

  static std::string parse_call(std::vector<std::string>& fields, CheckForm form);
  static std::string parse_return(std::vector<std::string>& fields, CheckForm form);
  void call(const LineOrigin& origin, CheckFields fields);
  void returned(const LineOrigin& origin, CheckFields fields);
  void failed(const LineOrigin& origin, CheckFields fields);

  void recovery_timed_out() override;
  void program_ended(ProcessId process) override;

  bool has_called(ProcessId process) const { return callers_.contains(process); }
  std::uint64_t acknowledged_writes() const noexcept {
    return registers_.acknowledged_writes() + transactions_.acknowledged_writes();
  }
  const TransactionCalls& transactions() const noexcept { return transactions_; }

 private:
  Calls registers_;
  TransactionCalls transactions_;
  std::set<ProcessId> callers_;
};

}  // namespace piccolo::programs
