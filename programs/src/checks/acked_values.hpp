#pragma once

// `@acked` and `@has`: the attempt of `final` that succeeds has each value that was acknowledged
// before it started. It may have read before a later one was written.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "check.hpp"

namespace piccolo::programs {

class AckedValues final : public Check {
 public:
  explicit AckedValues(Judge& judge) noexcept : judge_(judge) {}

  void acked(const LineOrigin& origin, CheckFields fields);
  void has(const LineOrigin& origin, CheckFields fields);
  // A line of `final` that is no check.
  void printed(std::string_view line);
  // The longest word of the text that is an acknowledged value; empty if there is none.
  std::string value_in(std::string_view text) const;

  void begin_attempt() override;
  // One for each name of which this attempt lacks a value.
  std::vector<CheckFailure> failures_of_attempt(ProcessId reader) const override;
  bool may_converge() const override;
  void attempt_succeeded(ProcessId reader) override;

 private:
  struct Value {
    LineOrigin origin;           // of its first `@acked`
    std::uint64_t number = 0;    // in the order of all values
    std::uint64_t found_by = 0;  // the last attempt that had it
  };
  struct Set {
    std::unordered_map<std::string, Value> values;
    std::uint64_t listed_by = 0;  // the last attempt that printed `@has`
    std::string stranger;         // a value of this attempt that was never acknowledged
    std::string stray;  // an acknowledged value that this attempt printed as a line of its own
    bool is_acked_after_set_up = false;
    bool is_acked_during_faults = false;
    bool is_checked = false;
  };

  sim::RunTotals::Check due_values(const std::string& name, const Set& set) const;
  std::optional<CheckFailure> loss(const std::string& reader, const std::string& name,
                                   const Set& set) const;

  Judge& judge_;
  std::map<std::string, Set> sets_;
  std::uint64_t values_ = 0;
  std::uint64_t attempt_ = 0;  // from 1
  std::uint64_t values_before_attempt_ = 0;
  std::uint64_t duplicates_ = 0;  // this and the next: in the current attempt
  std::uint64_t unacknowledged_ = 0;
};

}  // namespace piccolo::programs
