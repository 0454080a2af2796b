#pragma once

// The major version of the Catch2 that was included, or else of the one that can be.
#if defined(TWOBLUECUBES_SINGLE_INCLUDE_CATCH_HPP_INCLUDED) || \
    !(defined(CATCH_TEST_MACROS_HPP_INCLUDED) || __has_include(<catch2/catch_test_macros.hpp>))
#define PICCOLO_CATCH2_MAJOR 2
#else
#define PICCOLO_CATCH2_MAJOR 3
#endif
