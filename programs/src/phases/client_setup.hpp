#pragma once

// Applies the keys `results` and `localhost` of a client to its program.

#include <map>
#include <optional>
#include <string>

#include "health/client_errors.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// `judge` gets its value before the program starts, and must outlive it.
void collect_results(const sim::ProgramSection& client, ProcessId process,
                     std::optional<ClientErrors>& judge, posix::Executable& program);

// `hosts` has those of all nodes, by name. The world must outlive the program.
void forward_localhost(const sim::Programs& programs, const sim::ProgramSection& client,
                       const World& world, const std::map<std::string, HostId>& hosts,
                       posix::Executable& program);

}  // namespace piccolo::programs
