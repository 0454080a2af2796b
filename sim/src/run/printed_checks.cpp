#include "run/printed_checks.hpp"

#include <algorithm>

#include "check_keywords.hpp"

// Defined by the library `programs`. The name is not mangled, so that CMake can pass it to the
// linker.
extern "C" [[gnu::weak]] const piccolo::sim::PrintedChecks* piccolo_check_executables();

namespace piccolo::sim {

bool PrintedChecks::is_unread(std::string_view line) const {
  return std::ranges::any_of(check_beginnings,
                             [line](std::string_view each) { return line.starts_with(each); });
}

const PrintedChecks& printed_checks() {
  static const PrintedChecks unread;
  return &piccolo_check_executables != nullptr ? *piccolo_check_executables() : unread;
}

}  // namespace piccolo::sim
