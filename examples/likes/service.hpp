#pragma once

#include "piccolo/piccolo.hpp"

// Serves `POST /ID`, which adds a like and returns their number. Redis stores them.
piccolo::Task<void> serve_likes(piccolo::Env& env, piccolo::Endpoint local,
                                piccolo::HostPort redis);
