#pragma once

#include "piccolo/sim/detail/args.hpp"

namespace piccolo::cli {

// `piccolo certs`
void add_certs_command(args::Command& app, int& exit_code);

}  // namespace piccolo::cli
