#pragma once

// The data in the directory of a stopped member, for `piccolo backup` and `piccolo restore`.

#include <filesystem>
#include <memory>
#include <string>

#include "piccolo/consensus/detail/offline.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {

// Throws `consensus::BadPath`.
std::unique_ptr<consensus::SurvivorBackup> back_up_survivor(const std::filesystem::path& directory,
                                                            const std::string& scratch_prefix);

// Runs a command, for which a `consensus::BadPath` is a usage error.
template <class Options>
int run_with_paths(int (*command)(const Options&), const Options& options) {
  try {
    return command(options);
  } catch (const consensus::BadPath& error) {
    throw sim::UsageError(error.what());
  }
}

}  // namespace piccolo::cli
