#pragma once

// The secrets that piccolo.toml, its flags and repro files bring.

#include <optional>
#include <string>

#include "compose_request.hpp"
#include "piccolo/config/toml.hpp"
#include "piccolo/sim/programs.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::programs {

// Those of their hosts, images and directories, each on a line.
std::string public_names_of(sim::Programs programs);

// `root` is the file that has named the Compose files, and `programs` is what it describes.
void add_secrets_of_services(const ComposeServices& services, const TomlValue& root,
                             const sim::Programs& programs);
// Adds the variables of the caller that the programs of the command line get.
void add_passed_variables(const sim::Programs& programs);

// A regular file of this machine, which no run has to know of.
std::optional<std::string> read_secret_file(const std::string& path);

}  // namespace piccolo::programs
