#pragma once

// `piccolo sim` and its relatives simulate the built-in worlds. Beside a piccolo.toml, a user could
// take their result for that of the file.

#include <span>
#include <string>

namespace piccolo::cli {

// Lines for standard error. Both are empty if the command ignores no file.
struct IgnoredFileNotice {
  std::string before;
  std::string after;  // because a log pushes the first line off the screen
};

// `arguments` are those of `main`.
IgnoredFileNotice ignored_file_notice(std::span<char*> arguments);

}  // namespace piccolo::cli
