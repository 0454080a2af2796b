#pragma once

// Reads files of the store in a world of their own. The run that they come from does not notice it.

#include <cstdint>
#include <functional>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::sim {

// Returns what is wrong, or an empty string.
using FileCheck = std::function<Task<std::string>(Env&)>;

// Runs the check with these files. `prepare` may be null; the process has the number 0.
std::string check_apart(const DiskImage& files, const FileCheck& check,
                        const std::function<void(World&)>& prepare = nullptr);

// Removes all that it contains, durably. "." is the directory of the process.
Task<Result<void>> empty_directory(Env& env, std::string directory);

// Loads the snapshot of opened files. `data` is the digest that it must have. In a restored
// store, that is before the last slice, which must raise all fencing numbers.
Task<std::string> check_snapshot_data(store::ServerFiles* files, std::uint64_t data,
                                      bool is_restored = false);

}  // namespace piccolo::sim
