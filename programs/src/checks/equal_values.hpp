#pragma once

// `@same`: all values of a name are equal. Those of `final` may take until the end of the recovery.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "judge.hpp"

namespace piccolo::programs {

class EqualValues {
 public:
  explicit EqualValues(Judge& judge) noexcept : judge_(judge) {}

  void same(const LineOrigin& origin, const std::string& name, const std::string& value);
  // The same for `final`, whose lines only count when its attempt succeeds.
  void same_in_attempt(const LineOrigin& origin, const std::string& name, const std::string& value);
  void begin_attempt() noexcept;
  // One for each name whose values differ in this attempt.
  std::vector<CheckFailure> differences() const;
  void attempt_succeeded();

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
