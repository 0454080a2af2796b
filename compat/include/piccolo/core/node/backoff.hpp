#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/backoff.hpp"

PICCOLO_DEPRECATED_HEADER(core_node_backoff, "use piccolo/node/backoff.hpp")
