#pragma once

// Reads the files of a member in a world of their own. The run that they come from does not notice.

#include <functional>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::sim {

// Returns what is wrong, or an empty string.
using FileCheck = std::function<Task<std::string>(Env&)>;

// Runs the check with these files. `prepare` may be null; the process has the number 0.
std::string check_apart(const DiskImage& files, const FileCheck& check,
                        const std::function<void(World&)>& prepare = nullptr);

// Removes all that it contains, durably. "." is the directory of the process.
Task<Result<void>> empty_directory(Env& env, std::string directory);

}  // namespace piccolo::sim
