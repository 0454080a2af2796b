#pragma once

// The bridge, which runs code written for Boost.Asio inside a node, and all of
// <piccolo/piccolo.hpp>. Link piccolo::asio.
//
// * Running Asio code: `bridge::run` and `bridge::Context`.
// * A server whose sessions are Asio coroutines: `bridge::serve`, with `ServeOptions`.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/asio/bridge.hpp"
#include "piccolo/asio/serve_options.hpp"
#include "piccolo/piccolo.hpp"
