#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/node/self.hpp"

PICCOLO_DEPRECATED_HEADER(core_node_self, "use piccolo/node/self.hpp")
