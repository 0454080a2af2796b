#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/world/cluster.hpp"

PICCOLO_DEPRECATED_HEADER(sim_cluster, "use piccolo/node/world/cluster.hpp")
