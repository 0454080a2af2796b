#pragma once

// --out: a directory for each failure, with all that is needed to find its cause. Only ever creates
// new directories, so it changes no file that was there before.

#include <filesystem>
#include <span>
#include <string>
#include <string_view>

#include "command/world_flags.hpp"
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {

class OutDirectory {
 public:
  using Printer = void (*)(std::string_view text);

  // Creates the directory. `chosen` must outlive this. `printer` gets the list of what was written.
  // All functions throw UsageError if they cannot write, or LostOutput if the disk is full.
  OutDirectory(std::filesystem::path path, std::string called, const ChosenWorld& chosen,
               Printer printer);

  // The quickest run of `group`, which is one of `groups`. What cannot be shrunk is saved as it is.
  // Both return the command that replays what they saved.
  std::string shrink_and_save(const FailureGroup& group, std::span<const FailureGroup> groups,
                              const ShrinkOptions& options) const;
  // Calls `complete_repro`.
  std::string save(ShrinkResult& shrunk, const ShrinkOptions& options) const;

 private:
  void save_other_causes(const FailureGroup& group, Scenario scenario, Scenario found,
                         const ShrinkOptions& options) const;
  std::filesystem::path new_directory(std::uint64_t seed, std::string_view invariant) const;
  std::string save_unshrunk(const RunResult& run, std::string_view why) const;

  std::filesystem::path path_;
  std::string called_;
  const ChosenWorld& chosen_;
  Printer printer_;
};

}  // namespace piccolo::sim
