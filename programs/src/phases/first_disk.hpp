#pragma once

// The files that a host has when its first seed begins are the same for all seeds: those of `init`
// (init_trial.hpp), or of the first start of a database (first_start.hpp). So a trial computes them
// in a world of its own, whose seed only depends on the name of the host.
//
// The result stays in memory for the current base tree, and in `os::DiskCache` for each tree that
// gives the same answers. The current tree is asked those questions in either case, so that repro
// files and bundles have all that the trial has read.

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "launch/lone_host.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::programs {

struct FirstDisk {
  DiskImage files;  // durable
  // Those that each run repeats. Only their output, their time and their sets of names are kept.
  std::vector<FinishedProgram> programs = {};
};

struct Trial {
  std::optional<FirstDisk> disk;  // nothing: the programs must run in each seed
  // The cause can be a limit of the real machine, so no other process gets this result.
  bool has_failed_world = false;
};

// Gives the host the disk of `run_trial`, and returns it; null if there is none. It stays valid.
//
// First removes PICCOLO_SEED from `programs`, which must be those of the trial, in the order of
// their starts. `settings` has all else that it depends on, apart from the world's hosts and date.
const FirstDisk* restore_first_disk(World& world, HostId host,
                                    std::span<posix::Executable* const> programs,
                                    const std::vector<std::string>& settings,
                                    const std::function<Trial()>& run_trial);

}  // namespace piccolo::programs
