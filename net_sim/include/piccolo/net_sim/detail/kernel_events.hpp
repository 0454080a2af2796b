#pragma once

// Events that only Piccolo's own kernel sends. They work like those of program_events.hpp.

#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo::program_events {

void probed(Env& env, std::string_view call);
void hit_limit(Env& env, std::string_view what);  // also logs it
void buffered(Env& env, std::string_view lines, bool is_lost);

ProcessId process_of(Env& env) noexcept;

}  // namespace piccolo::program_events
