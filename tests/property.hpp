#pragma once

// Catch2 and rapidcheck: `rc::prop("...", [](int a) { RC_ASSERT(...); })` inside a TEST_CASE.
// A failure prints the smallest counterexample. The cases are the same in every run, unless
// RC_PARAMS chooses others, as in RC_PARAMS="seed=7 max_success=1000".

#include <cstdlib>
#include <iostream>
#include <string>
#include <utility>

#include "catch.hpp"
// It uses `std::aligned_storage`, which C++23 deprecates.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <rapidcheck.h>
#pragma GCC diagnostic pop

namespace piccolo::test {

// Sets rapidcheck's parameters, unless the user has. Without a seed, it would draw a new one in
// each run. It reads them only once, so this must come before its first use.
inline void seed_properties(const char* parameters = "seed=1") {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no test has started a thread
  setenv("RC_PARAMS", parameters, 0);
}

}  // namespace piccolo::test

namespace rc {

// In place of <rapidcheck/catch.h>, which not every package of rapidcheck has.
template <typename Property>
void prop(const std::string& description, [[maybe_unused]] Property&& property) {
  SECTION(description) {
#ifdef _LIBCPP_VERSION
    piccolo::test::skip("the packages of rapidcheck need libstdc++");
#else
    piccolo::test::seed_properties();
    const bool holds = check(description, std::forward<Property>(property));
    REQUIRE(holds);
#endif
  }
}

}  // namespace rc
