#pragma once

// Runs the `init` commands of a host once for all seeds, as the trial of first_disk.hpp.

#include <vector>

#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

struct InitCommand {
  sim::ShellCommand command;
  posix::Executable executable;
};

// Gives the host the files that the commands leave, and returns a program for each that only
// repeats its output and takes its time. Does and returns nothing if they must run in this world:
// if they fail, use the network, PICCOLO_SEED or assertions, or leave something in /dev/shm or an
// IPC object.
std::vector<Program> restore_init(World& world, HostId host, std::vector<InitCommand> commands,
                                  Duration timeout);

}  // namespace piccolo::programs
