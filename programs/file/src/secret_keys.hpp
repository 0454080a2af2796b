#pragma once

// The secrets that piccolo.toml, its flags and repro files bring.

#include <optional>
#include <span>
#include <string>

#include "piccolo/config/toml.hpp"
#include "piccolo/sim/programs.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::programs {

// All keys and strings of a file, each on a line.
std::string words_of_file(const TomlValue& root);
// Those of their hosts, images and directories, each on a line.
std::string names_in(std::span<const sim::ProgramSection> sections);

// Adds the variables of the caller that the programs of the command line get.
void add_passed_variables(const sim::Programs& programs);

// A regular file of this machine, which no run has to know of.
std::optional<std::string> read_secret_file(const std::string& path);

}  // namespace piccolo::programs
