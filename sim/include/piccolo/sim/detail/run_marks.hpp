#pragma once

// What a world has found out about a run for its report page, beyond the events of the trace.

#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/core/time.hpp"

namespace piccolo::detail {

// All texts are printable lines, with secrets masked.
struct RunMarks {
  // A test case. Its times are estimates from the results of its suite.
  struct Case {
    enum class Outcome : std::uint8_t { passed, excused, failed };

    std::uint32_t process = 0;
    std::string name;
    TimePoint from;
    TimePoint until;
    Outcome outcome = Outcome::passed;
    std::string message = {};
  };

  // The message that a fault has destroyed.
  struct Loss {
    TimePoint fault_from;
    std::string fault_line;
    std::string text;  // "it destroyed the reply to web -> db: INSERT ..."
  };

  std::vector<Case> cases;
  std::vector<Loss> losses;
};

}  // namespace piccolo::detail
