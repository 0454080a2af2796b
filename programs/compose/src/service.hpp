#pragma once

// The keys of one service that do not concern the others.

#include <cstdint>

#include "compose_request.hpp"
#include "findings.hpp"
#include "project.hpp"

namespace piccolo::compose {

// It has no `depends_on` yet. `use.is_job` also holds if another service waits for its end.
sim::ProgramSection section_of(const Value& service, programs::ComposeRequest::Section use,
                               Project& project, Findings& findings);

// See `ComposeRequest::is_outline`.
sim::ProgramSection outline_of(const Value& service, bool is_job);

std::uint32_t replicas_of(const Value& service);
// After this time, Docker would call it unhealthy. 0 without a `healthcheck`.
Duration time_until_healthy(const Value& service);

void add_alias(sim::ProgramSection& section, const std::string& alias);

}  // namespace piccolo::compose
