#pragma once

// `@rises`: each number is greater than all that were printed before it, by any program.

#include <compare>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "check_table.hpp"

namespace piccolo::programs {

// Compares the numbers of two `@rises` lines. No digit is lost.
std::strong_ordering compare_numbers(std::string_view one, std::string_view other) noexcept;

class RisingNumbers final : public Check {
 public:
  explicit RisingNumbers(Judge& judge) noexcept : judge_(judge) {}

  static std::string parse(std::vector<std::string>& fields, CheckForm form);
  void rises(const LineOrigin& origin, CheckFields fields);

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
