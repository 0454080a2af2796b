#pragma once

// `@same`: all values of a name are equal. Those of `final` may take until the end of the recovery.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "check.hpp"

namespace piccolo::programs {

class EqualValues final : public Check {
 public:
  explicit EqualValues(Judge& judge) noexcept : judge_(judge) {}

  void same(const LineOrigin& origin, CheckFields fields);

  void begin_attempt() override;
  // One for each name whose values differ in this attempt.
  std::vector<CheckFailure> failures_of_attempt(ProcessId final) const override;
  bool may_converge() const override { return true; }
  void attempt_succeeded(ProcessId final) override;

 private:
  struct Value {
    LineOrigin origin;
    std::string text;
  };
  struct Name {
    std::optional<Value> first;  // outside `final`
    std::vector<Value> attempt;
    bool is_compared = false;
  };

  Name& named(const std::string& name);
  std::string describe(const Value& one, const Value& other) const;

  Judge& judge_;
  std::map<std::string, Name> names_;
};

}  // namespace piccolo::programs
