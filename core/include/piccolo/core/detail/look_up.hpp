#pragma once

// How peer sets and the members of a group look up each other's names.
//
// A lookup that takes longer than `connect_timeout` may have been lost, or its answer may only be
// late. So it keeps running, another lookup starts after each `connect_timeout`, and the first
// answer counts.

#include <optional>
#include <vector>

#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::detail {

using Answer = Result<std::vector<Endpoint>>;

Task<Answer> look_up(Env& env, const HostPort& name, const TimingConfig& timing);
// The name's addresses of a family that an answer has lacked. The list is empty if the name really
// has none, and there is no list if the name server cannot tell.
Task<std::optional<std::vector<Endpoint>>> look_up_family(Env& env, HostPort name,
                                                          const TimingConfig& timing,
                                                          Address::Family family);

}  // namespace piccolo::detail
