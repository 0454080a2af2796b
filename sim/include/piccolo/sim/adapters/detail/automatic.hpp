#pragma once

// Includes the adapter of a framework that was included before, if the library cannot intercept
// that framework by itself. A version that its adapter may not compile with is left alone.

#if defined(DOCTEST_VERSION) && DOCTEST_VERSION >= 20400 && DOCTEST_VERSION < 30000
#include "piccolo/sim/adapters/doctest.hpp"
#endif

#if defined(BOOST_AUTO_TEST_CASE) && defined(BOOST_TEST_DECL)
#include <boost/version.hpp>
#if BOOST_VERSION >= 107400
#include "piccolo/sim/adapters/boost_test.hpp"
#endif
#endif

#ifdef CATCH_TEST_MACROS_HPP_INCLUDED
#ifndef CATCH_VERSION_MAJOR
#include <catch2/catch_version_macros.hpp>
#endif
#if CATCH_VERSION_MAJOR == 3 && CATCH_VERSION_MINOR >= 8 && CATCH_VERSION_MINOR <= 16
#include "piccolo/sim/adapters/catch2.hpp"
#endif
#endif
