#pragma once

// A trusted node is a dependency of the system under test. It gets outages, but no fault that can
// lose its data or step its clock. That includes kills, because its data may be in memory.

#include <span>

#include "piccolo/sim/fault.hpp"

namespace piccolo {

// Whether no fault of this kind ever hits a trusted node or its host.
bool spares_trusted(FaultKind kind);

// The subjects of the fault must be ids.
bool harms_trusted(const Fault& fault, std::span<const ProcessId> trusted, const FaultScene& scene);

// Whether the fault is a `stop` that names a trusted node which is not `durable`. Such a line is
// obeyed, so only the user may write one: no random plan, shrinking step or nearby run may add it.
bool stops_not_durable(const Fault& fault, const FaultScene& scene);

}  // namespace piccolo
