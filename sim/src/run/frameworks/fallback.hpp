#pragma once

// Adapters for programs that include none. Call `prepare_fallback` before `divert`. It returns
// false if the program uses a version of the framework whose assertions the fallback does not get.

#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim::google_test {
extern const adapters::Adapter fallback;
bool prepare_fallback();
}  // namespace piccolo::sim::google_test

namespace piccolo::sim::catch2 {
extern const adapters::Adapter fallback;
bool prepare_fallback();
}  // namespace piccolo::sim::catch2
