#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/config/printable.hpp"

PICCOLO_DEPRECATED_HEADER(core_printable, "use piccolo/config/printable.hpp")
