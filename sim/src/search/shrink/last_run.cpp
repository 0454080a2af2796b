#include "search/shrink/last_run.hpp"

#include <memory>
#include <stdexcept>
#include <utility>

#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/simulator_limits.hpp"
#include "run/failure.hpp"
#include "run/printed_checks.hpp"
#include "workers/runner.hpp"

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

RunReply run_shrunk(const WorldDescription& world, const ShrinkResult& shrunk, bool fork,
                    Observations wants) {
  // A run that is observed has no other limit.
  const RunnerOptions options{.fork = fork, .ends_slow_runs = wants.evidence || wants.has_path()};
  return Runner({world, shrunk.scenario}, options)
      .run({.seed = shrunk.scenario.repro.value().seed, .wants = std::move(wants)});
}

void take_explanation(RunResult run, ShrinkResult& shrunk) {
  if (run.violation && !is_unfinished(run)) shrunk.violation = std::move(*run.violation);
  shrunk.program_files = std::move(run.program_files);
}

// Another run of a hang would take too long.
bool hangs(const ShrinkResult& shrunk) {
  return is_from(shrunk.violation, Failure::Origin::worker_hang);
}

RunReply run_for_evidence(const WorldDescription& world, const ShrinkResult& shrunk, bool fork,
                          const std::optional<EvidencePlace>& place, Observations wants) {
  if (!place) return run_shrunk(world, shrunk, fork, std::move(wants));
  wants.evidence = {place->directory, place->replay, shrunk.violation};
  RunReply reply;
  try {
    reply = run_shrunk(world, shrunk, fork, std::move(wants));
  } catch (const std::runtime_error& error) {  // a worker's exception loses its type
    throw UsageError(error.what());
  }
  if (reply.result.trace_hash != 0) return reply;
  reply.remarks = {"no report, output or files: " + (is_unfinished(reply.result)
                                                         ? reply.result.violation->detail
                                                         : "the run terminates the simulator")};
  return reply;
}

}  // namespace

std::expected<ShrinkResult, std::string> shrink(const WorldDescription& world,
                                                const Scenario& scenario, std::uint64_t seed,
                                                const ShrinkOptions& options) {
  auto result = reduce(world, scenario, seed, options);
  if (result && !hangs(*result) && result->end != ShrinkEnd::interrupted)
    take_explanation(run_shrunk(world, *result, options.fork, {.explanation = true}).result,
                     *result);
  return result;
}

LastRun record_last_run(const WorldDescription& world, ShrinkResult& shrunk, bool fork,
                        const std::optional<EvidencePlace>& place) {
  Repro& repro = shrunk.scenario.repro.value();
  repro.version = PICCOLO_VERSION;
  const os::TreeScope scope;
  // A new tree records what this run reads. The inputs of a hang are among those of the command.
  if (!hangs(shrunk)) {
    os::use_tree(
        std::make_shared<os::FrozenTree>(os::current_tree(), os::FrozenTree::Contents::in_place));
  }
  // If the run ends its worker, the evidence needs another one, which stops just before that.
  const bool ends_worker =
      hangs(shrunk) || is_from(shrunk.violation, Failure::Origin::worker_crash);
  LastRun last;
  if (!hangs(shrunk)) {
    Observations wants = Observations::path_of(shrunk.violation);
    wants.explanation = true;
    RunReply reply =
        run_for_evidence(world, shrunk, fork, ends_worker ? std::nullopt : place, std::move(wants));
    if (reply.result.trace_hash != 0) repro.trace_hash = reply.result.trace_hash;
    repro.check = check_behind(repro.invariant, reply.result.totals);
    last.remarks = std::move(reply.remarks);
    take_explanation(std::move(reply.result), shrunk);
  }
  if (const os::FrozenTree* const tree = os::current_frozen_tree()) last.read = tree->index();
  if (ends_worker && place) last.remarks = run_for_evidence(world, shrunk, fork, place, {}).remarks;
  return last;
}

}  // namespace piccolo::sim
