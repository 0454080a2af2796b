#pragma once

// Code whose addresses the tests of the symboliser look up.

#include <cstdint>

namespace piccolo::sample {

struct Place {
  std::uint64_t address = 0;
  int line = 0;
};

// In `inner`, which is inlined into `outer` at `line_of_call`.
Place outer(int& line_of_call);
Place in_lambda();

}  // namespace piccolo::sample
