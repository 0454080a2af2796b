#pragma once

// Completes sections with what their images say, so that the phases only deal with commands.

#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// A section with an image gets its `run`, `ready`, variables, volumes and other settings. One that
// is `on` its host gets its container, variables and mounts. A `ready` of "none" is removed. Throws
// CannotStart.
sim::Programs with_image_defaults(sim::Programs programs);

}  // namespace piccolo::programs
