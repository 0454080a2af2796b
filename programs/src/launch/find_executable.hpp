#pragma once

// Finds the program that a shell would start for a command.

#include <expected>
#include <string>
#include <vector>

#include "piccolo/posix/executable.hpp"

namespace piccolo::programs {

struct CommandContext {
  std::string directory;               // empty: the working directory
  std::vector<std::string> variables;  // "NAME=value", with `PATH`; the last of a name counts
  // Another simulated program may create the file first, so a missing one is left to the shell.
  bool may_appear = false;
};

// `text` is as for `sh -c`. The error is one line that says why it cannot start, and the fix.
std::expected<posix::Executable, std::string> find_executable(const std::string& text,
                                                              const CommandContext& context);
// The same for a program and its arguments, perhaps after `NAME=value`.
std::expected<posix::Executable, std::string> find_executable_of_words(
    const std::vector<std::string>& words, const CommandContext& context);

}  // namespace piccolo::programs
