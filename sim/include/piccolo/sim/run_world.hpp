#pragma once

// Runs one seed of a world through all phases; docs/guide/worlds.md describes them.

#include <cstdint>
#include <optional>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo {
class RunObserver;
}

namespace piccolo::sim {

// Switches to another seed during a run. Everything before `at` is unchanged. From then on, all
// random choices are those of `seed`: the world's (`World::reseed`), and the faults that begin at
// `at` or later, unless they are listed. Choices made before the start stay: links, kernels, the
// task order, and those of `build`.
struct Reseed {
  Duration at{0};
  std::uint64_t seed = 0;
};

// Runs to the end or to the first violation. `watcher` may be null. Runs share nothing, so several
// can run at the same time, each on its own thread. Throws `std::invalid_argument` if
// `complaint_about` rejects the scenario, and whatever the world's `build` throws. An exception
// from any other function of the world violates `exception`. In the commands of `run` and in
// `check`, so does one from `build`, unless it is a `UsageError`.
RunResult run_world(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                    RunObserver* watcher = nullptr,
                    const std::optional<Reseed>& reseed = std::nullopt);

}  // namespace piccolo::sim
