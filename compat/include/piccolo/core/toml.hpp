#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/config/toml.hpp"

PICCOLO_DEPRECATED_HEADER(core_toml, "use piccolo/config/toml.hpp")
