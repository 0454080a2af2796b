#pragma once

// Tasks, the environment, worlds and their command line. This header is kept for compatibility and
// gains no names. New programs include <piccolo/testing.hpp>, which has all of this and more.

#include "piccolo/core/env.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/sim/check.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"
