#pragma once

// A system call that would send packets beyond the loopback.

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "piccolo/core/endpoint.hpp"
#include "run/real_calls/call_trap.hpp"

namespace piccolo::sim {

struct OutboundCall {
  std::string_view name;
  std::optional<Endpoint> to;  // nothing if it is no IP address
  std::array<void*, 64> frames{};
  std::size_t frame_count = 0;
};

// Can be called in a signal handler.
std::optional<OutboundCall> outbound_call_in(const TrappedCall& call) noexcept;

// Refuses such calls of the threads that programs have started, which can outlive their run.
CallTrap::Listener& guard_of_threads() noexcept;
// Such a thread can also serve a later run that allows real sockets.
void allow_outbound_calls_of_threads(bool are_allowed) noexcept;
// The first one that it has refused since the last call of this.
std::optional<OutboundCall> take_outbound_call_of_threads() noexcept;

}  // namespace piccolo::sim
