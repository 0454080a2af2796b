#pragma once

// `volumes`, `volumes_from`, `tmpfs`, `secrets` and `configs`.

#include <vector>

#include "findings.hpp"
#include "piccolo/sim/programs.hpp"
#include "project.hpp"

namespace piccolo::compose {

// Each target occurs once. `volumes_from` must have no cycle, and name services that exist.
std::vector<sim::ProgramSection::Mount> mounts_of(const Value& service, Project& project,
                                                  Findings& findings);

// The service in "db:ro" of `volumes_from`, or in "db:alias" of `links`.
std::string service_named_in(const Value& item);

}  // namespace piccolo::compose
