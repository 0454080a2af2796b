#include <gtest/gtest.h>

#include "function_world.hpp"

TEST(Function, IsANode) { EXPECT_EQ(function_world::outcome(), "(7)24 hours later: hello(0)"); }
