#pragma once

// Most commands only name a program and its arguments. They start without a shell, which saves a
// process, and lets a missing program be reported before the run.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::programs {

// The words that `sh -c` would make of the text; nothing if it takes a shell to tell, or to run
// them. `variables` are "NAME=value", and the last of a name counts.
std::optional<std::vector<std::string>> split_simple_command(
    std::string_view text, std::span<const std::string> variables);

}  // namespace piccolo::programs
