#pragma once

// Catch2 and rapidcheck: `rc::prop("...", [](int a) { RC_ASSERT(...); })` inside a TEST_CASE.
// A failure prints the smallest counterexample, and an RC_PARAMS line to repeat it.

#include <iostream>
#include <string>
#include <utility>

#include "catch.hpp"
// It uses `std::aligned_storage`, which C++23 deprecates.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <rapidcheck.h>
#pragma GCC diagnostic pop

namespace rc {

// In place of <rapidcheck/catch.h>, which not every package of rapidcheck has.
template <typename Property>
void prop(const std::string& description, [[maybe_unused]] Property&& property) {
  SECTION(description) {
#ifdef _LIBCPP_VERSION
    piccolo::test::skip("the packages of rapidcheck need libstdc++");
#else
    const bool holds = check(description, std::forward<Property>(property));
    REQUIRE(holds);
#endif
  }
}

}  // namespace rc
