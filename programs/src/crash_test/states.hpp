#pragma once

// The states that the crashes of a recording can leave.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "options.hpp"
#include "recording.hpp"

namespace piccolo::programs::crash_test {

struct State {
  StateId id;  // with all of its choices, each within its options
  std::vector<std::uint64_t> options;
  PowerLossOutcome outcome;
  std::uint64_t key = 0;  // equal if the check sees the same files and output
};

class States {
 public:
  States(const Recording& recording, const Options& options) noexcept
      : recording_(recording), file_system_(options.file_system), tears_(options.tears) {}

  // The recording must have the point. A choice beyond its options is the last of them.
  State make(const StateId& id) const;
  // One state for each key, those of kills first. Nothing if there are more than `most`.
  std::optional<std::vector<StateId>> list_all(std::size_t most) const;
  // Calls `visit` with at most so many states with different keys, until it returns false.
  void sample(std::size_t most, std::uint64_t seed,
              const std::function<bool(const State&)>& visit) const;
  // The numbers of the steps whose changes are lost, in full or in part.
  std::set<std::size_t> lost_steps(const State& state) const;

 private:
  State make(std::size_t step, const ChooseLoss& choose) const;
  bool seems_beyond(std::uint64_t outcomes_max) const;

  const Recording& recording_;
  const FileSystem file_system_;
  const bool tears_;
};

}  // namespace piccolo::programs::crash_test
