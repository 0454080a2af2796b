#pragma once

// The key `service`: a section begins with the image and the variables of another one.

#include <span>

#include "compose_request.hpp"
#include "piccolo/config/config_reader.hpp"

namespace piccolo::programs {

// What `section`, which has this key, is before its own keys are read.
sim::ProgramSection borrowed_section(const TomlValue& section, const ComposeServices& services,
                                     std::span<const sim::ProgramSection> lenders,
                                     Problems& problems);

}  // namespace piccolo::programs
