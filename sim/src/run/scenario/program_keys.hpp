#pragma once

// Reads the sections [node.NAME] and [client.NAME].

#include <span>
#include <string_view>

#include "run/scenario/keys.hpp"

namespace piccolo::sim {

std::span<const Key<ProgramCommand>> node_keys();
std::span<const Key<ProgramCommand>> client_keys();

// `section` is `node` or `client`.
void read_programs(const TomlValue& section, Scenario& scenario, Reading& reading);
// After all sections: checks that no client has the name of a node or its host.
void check_program_names(const TomlValue& root, const Scenario& scenario, Reading& reading);

// Makes the directories relative to the working directory instead of the file.
void resolve_directories(Programs& programs, std::string_view file);

// Whether faults, links and logs can use this name for a host or a program.
bool is_program_name(std::string_view name) noexcept;

}  // namespace piccolo::sim
