#include "campaign/control_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {

void note_posix_only(RunResult& run, const Scenario& scenario, const Rerun& rerun) {
  constexpr std::size_t losses_shown = 5;
  if (!run.violation || run.posix_only_losses.empty()) return;
  Scenario on_linux = scenario;
  on_linux.file_system = FileSystem::ext4_xfs;
  const RunResult control = rerun(on_linux);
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

void check_setup(const RunResult& run, const WorldDescription& world, const Scenario& scenario,
                 const Rerun& rerun) {
  if (!run.violation || !run.is_precondition) return;
  Scenario calm = settled(world, scenario, run.seed);
  calm.listed.emplace();
  calm.broken.clear();
  calm.heal = Heal::all;
  const RunResult control = rerun(calm);
  if (!control.is_precondition) return;
  throw SetupError(fmt::format("seed {} fails `{}` even without faults; fix the set-up first\n{}",
                               run.seed, control.violation->invariant, control.violation->detail));
}

}  // namespace piccolo::sim
