#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/config.hpp"

PICCOLO_DEPRECATED_HEADER(core_node_config, "use piccolo/node/config.hpp")
