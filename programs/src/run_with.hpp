#pragma once

#include "programs_world.hpp"

namespace piccolo::programs {

// `run` with more than the usual extension. `piccolo-run` adds bundles, which need libarchive.
int run_with(const ProgramsExtension& extension, int argc, char** argv);

}  // namespace piccolo::programs
