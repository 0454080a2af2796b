#include "catch.hpp"
#include "function_world.hpp"

TEST_CASE("a function is a node") {
  CHECK(function_world::outcome() == "(7)24 hours later: hello(0)");
}
