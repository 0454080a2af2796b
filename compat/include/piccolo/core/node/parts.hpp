#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/parts.hpp"

PICCOLO_DEPRECATED_HEADER(core_node_parts, "use piccolo/node/parts.hpp")
