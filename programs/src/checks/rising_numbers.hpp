#pragma once

// `@rises`: each number is greater than all that were printed before it, by any program.

#include <map>
#include <string>

#include "judge.hpp"

namespace piccolo::programs {

class RisingNumbers {
 public:
  explicit RisingNumbers(Judge& judge) noexcept : judge_(judge) {}

  void rises(const LineOrigin& origin, const std::string& name, const std::string& number);

 private:
  struct Greatest {
    std::string number;
    LineOrigin origin;
    bool is_compared = false;
  };

  Judge& judge_;
  std::map<std::string, Greatest> greatest_;
};

}  // namespace piccolo::programs
