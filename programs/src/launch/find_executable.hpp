#pragma once

// Finds the program that a shell would start for a command.

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "piccolo/posix/executable.hpp"

namespace piccolo::programs {

struct CommandContext {
  std::string directory;               // empty: the working directory
  std::vector<std::string> variables;  // "NAME=value", with `PATH`; the last of a name counts
  // Another simulated program may create the file first, so a missing one is left to the shell.
  bool may_appear = false;
  // If the command runs in one. `directory` is then absolute, and need not exist.
  std::shared_ptr<const posix::Executable::Container> container = {};
};

// `text` is as for `sh -c`. The error is one line that says why it cannot start, and the fix.
std::expected<posix::Executable, std::string> find_executable(const std::string& text,
                                                              const CommandContext& context);
// The same for a program and its arguments, perhaps after `NAME=value`, on the machine.
std::expected<posix::Executable, std::string> find_executable_of_words(
    const std::vector<std::string>& words, const CommandContext& context);

// The text for `sh -c` that has exactly these words.
std::string command_of_words(const std::vector<std::string>& words);

}  // namespace piccolo::programs
