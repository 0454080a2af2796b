#pragma once

// All that a first program needs: tasks, the environment, worlds and their command line. It is part
// of the library piccolo::sim. docs/reference/api.md lists the single headers.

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
