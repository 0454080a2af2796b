#include "command/failure_path.hpp"

#include "trace/follow/value_path.hpp"
#include "workers/worker_pool.hpp"

namespace piccolo::sim {

std::string path_of_failure(const WorldDescription& world, const Scenario& scenario,
                            std::uint64_t seed, const Violation& violation, bool fork) {
  if (violation.value.empty()) return {};
  const auto work = [&](const RunRequest& /*request*/, RunWatch& watch) {
    watch.begin_unwatched();
    RunResult result;
    if (const auto path = follow_failure(world, scenario, seed, violation.value))
      result.value_path = path_text(*path);
    return result;
  };
  // Decoding is slower than the runs that the default timeout is for.
  WorkerPool pool(work, {.fork = fork, .patience = std::chrono::minutes(5)});
  return pool.run_alone({.explained = false}).value_path;
}

}  // namespace piccolo::sim
