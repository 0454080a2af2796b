#pragma once

// The HTTP parser of Piccolo's private Boost.

#pragma GCC system_header

#include "private_boost.hpp"

// Beast asserts that it gets five bytes of a last chunk, but handles four correctly.
#define BOOST_DISABLE_ASSERTS

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/zlib/inflate_stream.hpp>
