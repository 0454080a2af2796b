// For harness_test.py.

#include "catch.hpp"

TEST_CASE("asserts") { CHECK(true); }

TEST_CASE("asserts nothing") { WARN("a warning is not an assertion"); }

TEST_CASE("skips") { piccolo::test::skip("on purpose"); }
