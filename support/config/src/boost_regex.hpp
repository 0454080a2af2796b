#pragma once

// The regular expressions of Piccolo's private Boost.

#pragma GCC system_header

#include "private_boost.hpp"

// Must come after private_boost.hpp.
#include <boost/regex.hpp>
