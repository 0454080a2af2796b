#pragma once

#include <vector>

#include "fs/mounts.hpp"

namespace piccolo::posix {

// What describes the simulated machine, and hides the real one: /proc, /sys, /dev, and the files in
// /etc that name the host, its users, its resolver and its time zone.
std::vector<Mount> system_mounts(Env& env);

}  // namespace piccolo::posix
