#pragma once

// The command line of `crash-test`.

#include <span>

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::programs::crash_test {

// `arguments` are those of `main`. `world` is that of `piccolo run`, which finds the secrets. It
// must outlive `app`.
void add_command(args::Command& app, int& exit_code, std::span<char*> arguments,
                 const sim::WorldDescription& world);

}  // namespace piccolo::programs::crash_test
