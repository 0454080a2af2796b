#pragma once

// Wraps the user's state machine in a member, and reports its calls to the `Referee`. Each request
// of the world's own clients begins with its tag. Each snapshot begins with the number of steps
// that it contains, and with whether it has diverged. So the library sees a divergence, but the
// user's state machine stays correct.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "referee.hpp"

namespace piccolo::replication::detail {

std::string with_tag(std::uint64_t tag, std::string_view body);

// The type that the member on this node runs.
MachineType watched_type(Referee& referee, bool is_old, std::size_t node);

// For a machine of such a type: checks a state that was restored, and returns its number of steps.
std::size_t check_watched(const AnyMachine& machine);
bool has_diverged(const AnyMachine& machine);

}  // namespace piccolo::replication::detail
