#pragma once

// The values that a project has taken from outside its Compose files.

#include <vector>

#include "project.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::compose {

// Its `secrets`, the variables of the caller that it has used, and all values of its files of
// variables. Those that it has used come first, so that an equal value gets their name.
std::vector<sim::Secret> secrets_of(const Project& project,
                                    const programs::ComposeRequest& request);

}  // namespace piccolo::compose
