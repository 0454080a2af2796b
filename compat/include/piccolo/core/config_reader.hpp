#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/config/config_reader.hpp"

PICCOLO_DEPRECATED_HEADER(core_config_reader, "use piccolo/config/config_reader.hpp")
