#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/node.hpp"

PICCOLO_DEPRECATED_HEADER(core_node_node, "use piccolo/node/node.hpp")
