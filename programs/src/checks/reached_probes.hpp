#pragma once

// `@reached`: a probe, at which faults can aim.

#include <cstddef>
#include <string>
#include <vector>

#include "check_table.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

class ReachedProbes final : public Check {
 public:
  explicit ReachedProbes(Judge& judge) noexcept : judge_(judge) {}

  // Like those of C++ programs, the name of a probe can have several words.
  static std::string parse(std::vector<std::string>& fields, CheckForm form) {
    for (std::size_t at = 1; at < fields.size(); ++at) fields[0] += ' ' + fields[at];
    if (!fields.empty()) fields.resize(1);
    return error_in_fields(fields, form);
  }

  void reached(const LineOrigin& origin, CheckFields fields) {
    judge_.count_name(fields[0]);
    judge_.simulation.world().reached(origin.process, one_line(fields[0]));
  }

 private:
  Judge& judge_;
};

}  // namespace piccolo::programs
