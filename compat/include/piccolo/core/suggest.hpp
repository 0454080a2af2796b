#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/config/suggest.hpp"

PICCOLO_DEPRECATED_HEADER(core_suggest, "use piccolo/config/suggest.hpp")
