#pragma once

#include <string>

#include "file_extension.hpp"
#include "piccolo/sim/run.hpp"

namespace piccolo::programs {

// `called`: how the program was started, as words for a shell.
void add_init_command(args::Command& app, int& exit_code, const std::string& called,
                      const FileExtension& extension);

}  // namespace piccolo::programs
