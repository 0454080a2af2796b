#pragma once

// Reads Compose files as sections of piccolo.toml (docs/reference/compose.md).

#include "compose_request.hpp"

namespace piccolo::compose {

// Reads files only through `os::current_tree()`. Throws `sim::UsageError`.
programs::ComposeServices read_services(const programs::ComposeRequest& request);

}  // namespace piccolo::compose
