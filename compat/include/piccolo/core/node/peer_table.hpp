#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/peer_table.hpp"

PICCOLO_DEPRECATED_HEADER(core_node_peer_table, "use piccolo/node/peer_table.hpp")
