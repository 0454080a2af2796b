#include "workers/control_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "results/simulator_limits.hpp"
#include "run/run_preemptions.hpp"

namespace piccolo::sim {

void note_posix_only(RunResult& run, const Scenario& scenario, const Rerun& rerun) {
  constexpr std::size_t losses_shown = 5;
  if (!run.violation || is_unfinished(run) || run.posix_only_losses.empty()) return;
  Scenario on_linux = scenario;
  on_linux.file_system = FileSystem::ext4_xfs;
  const RunResult control = with_limits_recognised(rerun(on_linux));
  if (is_unfinished(control)) return;
  if (control.violation && is_same_failure(*control.violation, *run.violation)) return;
  std::string note =
      "\nthis failure needs a state that only strict POSIX allows; ext4 and XFS "
      "(`--file-system ext4-xfs`) do not lose this:";
  const std::vector<std::string>& losses = run.posix_only_losses;
  for (std::size_t at = 0; at < std::min(losses.size(), losses_shown); ++at)
    note += "\n  " + losses[at];
  // In the first line, so that such failures do not share a group with those of real file systems.
  std::string& detail = run.violation->detail;
  const std::size_t end = std::min(detail.find('\n'), detail.size());
  detail.insert(end, (end == 0 ? "only with strict POSIX" : " (only with strict POSIX)") + note);
}

void check_setup(RunResult& run, const WorldDescription& world, const Scenario& scenario,
                 const Rerun& rerun) {
  if (!run.violation || !run.is_precondition) return;
  Scenario calm = settled(world, scenario, run.seed);
  calm.listed.emplace();
  turn_off_random_preemptions(calm);
  calm.broken.clear();
  calm.heal = Heal::all;
  const RunResult control = rerun(calm);
  if (!control.is_precondition) return;
  run.is_wrong_setup = true;
  const std::string& other = control.violation->detail;
  std::string& detail = run.violation->detail;
  detail.insert(std::min(detail.find('\n'), detail.size()),
                fmt::format("\nwithout faults, `{}` fails too: {}", control.violation->invariant,
                            other.substr(0, other.find('\n'))));
}

}  // namespace piccolo::sim
