#pragma once

// Assertions for programs that must also build against an installed release, without its test code.

#include <cstdio>
#include <string>

namespace piccolo::test {

class Checks {
 public:
  void operator()(bool holds, const std::string& what) {
    ++(holds ? passed_ : failed_);
    if (!holds) std::printf("FAILED: %s\n", what.c_str());
  }

  // Prints the result, and returns the exit code. Having no checks is a failure.
  int finish() const {
    std::printf("%d checks passed, %d failed\n", passed_, failed_);
    return passed_ > 0 && failed_ == 0 ? 0 : 1;
  }

 private:
  int passed_ = 0;
  int failed_ = 0;
};

}  // namespace piccolo::test
