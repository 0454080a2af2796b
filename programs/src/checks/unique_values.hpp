#pragma once

// `@once`: no value of a name is printed twice.

#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "judge.hpp"

namespace piccolo::programs {

class UniqueValues {
 public:
  explicit UniqueValues(Judge& judge) noexcept : judge_(judge) {}

  void once(const LineOrigin& origin, const std::string& name, std::span<const std::string> values);
  // The same for `final`, whose lines only count when its attempt succeeds.
  void once_in_attempt(const LineOrigin& origin, const std::string& name,
                       std::span<const std::string> values);
  void begin_attempt() noexcept { attempt_.clear(); }
  void attempt_succeeded();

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
