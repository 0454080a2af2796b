#pragma once

// `piccolo run cache` shows and clears the cache directory.

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::bundle {

void add_cache_command(args::Command& app, int& exit_code);

}  // namespace piccolo::bundle
