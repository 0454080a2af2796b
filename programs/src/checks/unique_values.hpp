#pragma once

// `@once`: no value of a name is printed twice.

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "check.hpp"

namespace piccolo::programs {

class UniqueValues final : public Check {
 public:
  explicit UniqueValues(Judge& judge) noexcept : judge_(judge) {}

  void once(const LineOrigin& origin, CheckFields fields);

  void begin_attempt() override { attempt_.clear(); }
  void attempt_succeeded(ProcessId final) override;

 private:
  using Seen = std::unordered_map<std::string, LineOrigin>;
  struct Line {
    LineOrigin origin;
    std::string name;
    std::vector<std::string> values;
  };

  Seen& seen_of(const std::string& name);
  void add(const LineOrigin& origin, const std::string& name, const std::string& value);

  Judge& judge_;
  std::map<std::string, Seen> names_;
  std::vector<Line> attempt_;
};

}  // namespace piccolo::programs
