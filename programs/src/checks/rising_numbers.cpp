#include "rising_numbers.hpp"

#include <fmt/format.h>

#include "check_line.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

void RisingNumbers::rises(const LineOrigin& origin, const std::string& name,
                          const std::string& number) {
  judge_.count_name(name);
  const auto [found, is_first] = greatest_.try_emplace(name, Greatest{number, origin});
  Greatest& greatest = found->second;
  judge_.evaluated("@rises " + name, origin, !is_first);
  if (is_first) {
    return judge_.require(
        fmt::format("`@rises {}` had nothing to compare: no run printed it twice", one_line(name)),
        [&greatest] { return greatest.is_compared; });
  }
  greatest.is_compared = true;
  if (compare_numbers(number, greatest.number) > 0) {
    greatest = {number, origin, true};
    return;
  }
  judge_.fail(name,
              fmt::format("{} printed {}, which is not greater than the {} that {} printed {}",
                          judge_.who(origin.process), number, greatest.number,
                          judge_.who(greatest.origin.process), Judge::when(greatest.origin)) +
                  judge_.caveat(),
              greatest.origin.at);
}

}  // namespace piccolo::programs
