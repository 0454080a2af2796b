#include "command/repro_record.hpp"

#include <memory>
#include <string>

#include "piccolo/os/frozen_tree.hpp"
#include "run/input_digests.hpp"
#include "run/printed_checks.hpp"
#include "run/world_extension.hpp"
#include "workers/worker_pool.hpp"

namespace piccolo::sim {
namespace {

// "@acked writes" for `writes`. Nothing for a check that silence passes, such as `never_prints`, if
// it had only the line that failed.
std::string check_behind(const std::string& invariant, const RunTotals& totals) {
  for (const RunTotals::Check& each : totals.checks) {
    const bool is_of_line = printed_checks().has_name(each.name, invariant);
    if ((each.name == invariant && each.evaluations > 0) || is_of_line) return each.name;
  }
  return {};
}

}  // namespace

void record_own_run(const WorldDescription& world, ShrinkResult& shrunk, bool fork) {
  if (!shrunk.scenario.repro) return;
  Repro& repro = *shrunk.scenario.repro;
  const Project project = extension_of(world).project_of(shrunk.scenario);
  repro.version = PICCOLO_VERSION;
  const os::TreeScope scope;
  // All caches are empty for a new tree, so it also records what they would have saved reading.
  // Another run of a hang would take too long; its inputs are among those of the whole command.
  if (shrunk.violation.invariant != "hang" || !shrunk.violation.liveness) {
    os::use_tree(
        std::make_shared<os::FrozenTree>(os::current_tree(), os::FrozenTree::Contents::in_place));
    WorkerPool pool(runs_of(world, shrunk.scenario),
                    {.fork = fork, .known = shrunk.scenario.known});
    const RunResult run = pool.run_alone({.seed = repro.seed, .explained = false});
    if (run.trace_hash != 0) repro.trace_hash = run.trace_hash;
    repro.check = check_behind(repro.invariant, run.totals);
  }
  if (const os::FrozenTree* const tree = os::current_frozen_tree())
    repro.digests = digests_of(tree->index(), project);
}

}  // namespace piccolo::sim
