#pragma once

#include <optional>

#include "calls/call.hpp"

namespace piccolo::posix {

// close(2) for a TCP socket with a time in SO_LINGER: its last descriptor waits until the peer has
// all data. Empty for any other descriptor, which stays open.
std::optional<SysResult> close_if_lingering(const Call& call, Fd fd);

}  // namespace piccolo::posix
