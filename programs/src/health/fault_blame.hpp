#pragma once

// Finds the fault that kept a request from being answered, or made its reply late. This only
// explains failures; excuses.hpp has the wider rules on which verdicts rest.

#include <span>

#include "connections.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {

using piccolo::detail::BegunFault;

// The time for which a program has waited for a reply, or for a connection.
struct Wait {
  HostPair hosts;
  ConnectionId connection = 0;  // 0 for a connect
  TimePoint worked;             // the connection existed and worked at this time
  TimePoint from;
  TimePoint until;
  bool is_answered = false;
};

// Whether the fault names this link or one of its hosts, or can hit any.
bool touches(const BegunFault& fault, HostPair link);

// Whether a connection that it hits stays broken. Other faults only hold messages up.
bool breaks_connections(const BegunFault& fault);

// The fault that broke the connection. If none did, one that held the request up. It is null if
// there is neither. A fault that began after the request and ended before the wait did is not to
// blame, because the request would have been answered after it.
const BegunFault* fault_behind(const Wait& wait, std::span<const BegunFault> faults);

// Nothing for a slow network, which all cases have, and for a fault that no program has noticed.
std::optional<TimePoint> first_effect_of(const BegunFault& fault);

}  // namespace piccolo::programs
