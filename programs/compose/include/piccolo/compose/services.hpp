#pragma once

// Reads Compose files as sections of piccolo.toml (docs/reference/compose.md).

#include <optional>

#include "compose_request.hpp"

namespace piccolo::compose {

// Reads what decides a run only through `os::current_tree()`. Throws `sim::UsageError`.
programs::ComposeServices read_services(const programs::ComposeRequest& request);

// The variables in the file of this source, on this machine. Nothing if it is missing or malformed.
std::optional<std::map<std::string, std::string>> read_variables(const sim::SecretSource& source);

}  // namespace piccolo::compose
