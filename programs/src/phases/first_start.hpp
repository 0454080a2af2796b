#pragma once

// The entrypoint of a database creates its files at the first start. That happens once for
// all seeds, as the trial of first_disk.hpp.

#include <optional>
#include <set>
#include <string>

#include "piccolo/config/pattern.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::programs {

struct FirstStart {
  posix::Executable server;  // in a container
  std::optional<posix::Executable> ready;
  std::optional<Pattern> never_prints;
  // Those that are not of hosts. If they did not resolve, a server might decide that it is alone.
  std::set<std::string> names = {};
};

// Gives the host the files that the server has after one start and a clean stop. Does nothing if
// that leaves its volumes unchanged, if it contacts another host or writes assertions or a line of
// `never_prints`, or if it is not up in time, both then and after one more start. It is up when it
// accepts connections from other hosts, and `ready` succeeds.
void restore_first_start(World& world, HostId host, FirstStart programs, Duration timeout);

}  // namespace piccolo::programs
