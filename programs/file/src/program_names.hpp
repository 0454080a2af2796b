#pragma once

// The names that `count` and `on` give to hosts and processes must be distinct.

#include <cstdint>
#include <string_view>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

inline constexpr std::int64_t program_hosts_max = 64;  // of nodes and clients together

// Whether hosts and processes can have this name.
bool is_program_name(std::string_view name) noexcept;

// `programs` were read from `root`.
void check_program_names(const TomlValue& root, const sim::Programs& programs, Problems& problems);

}  // namespace piccolo::programs
