#pragma once

// `--piccolo-check NUMBER COMMAND...` on the command line of a test program. Its `main` would
// reject these words, so the program starts again without them before `main` (restart.cpp).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "search/shrink/regression_test.hpp"

namespace piccolo::sim {

inline constexpr std::string_view check_option = "--piccolo-check";

struct CheckRequest {
  std::vector<std::string> words;     // `check_option` and all that follows
  std::uint64_t number = 0;           // of the call of `check` in its test, from 1
  int process = 0;                    // that must reach the call; 0 once it has
  int output = -1;                    // standard output, which only the command gets
  std::optional<TestForm> test_form;  // once the call is reached, if it is in a test
};

// Empty unless the program was started with `check_option`.
std::optional<CheckRequest>& check_request();

// Those that `main` gets, with the name of the program. Empty if /proc is not mounted.
std::vector<std::string> arguments_of_main();

}  // namespace piccolo::sim
