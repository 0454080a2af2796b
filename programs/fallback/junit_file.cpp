// Without Expat, a JUnit file is refused.

#include "output/junit_file.hpp"

namespace piccolo::programs {

std::expected<JunitFile, std::string> parse_junit(std::string_view /*xml*/) {
  return std::unexpected(
      "this build cannot read JUnit files; install libexpat1-dev (as Debian names it), and build "
      "Piccolo again");
}

bool begins_as_junit(std::string_view /*text*/) { return false; }

bool is_other_xml(std::string_view /*xml*/) { return false; }

}  // namespace piccolo::programs
