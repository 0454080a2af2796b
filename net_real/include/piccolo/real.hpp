#pragma once

// Runs nodes in production, and includes all of <piccolo/piccolo.hpp>. Link piccolo::net_real.
//
// * `RealWorld` gives each node an `Env` with real sockets, files and clocks.
// * `RealOptions` sets its threads, its data directory and its logging.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/piccolo.hpp"
