#pragma once

// The containers of Piccolo's private Boost.

#pragma GCC system_header

#include "private_boost.hpp"

// Must come after private_boost.hpp.
#include <boost/container/devector.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
