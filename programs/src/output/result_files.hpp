#pragma once

// Combines the JUnit files of one pass. Maven and Gradle write one file for each class.

#include <optional>
#include <string>
#include <vector>

#include "junit_file.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::programs {

struct PassResults {
  // An entry of `results` that could not be read.
  struct Problem {
    std::string path;
    std::string text;  // what is wrong, and how to fix it
  };

  JunitFile cases;  // of all valid files, in the order in which they ran
  bool has_valid_file = false;
  std::optional<Problem> broken = {};   // the first file that is there, but is not valid
  std::optional<Problem> missing = {};  // the first entry that has no JUnit file
};

PassResults read_results(const std::vector<posix::Executable::ResultFiles::Found>& files);

}  // namespace piccolo::programs
