#include "actions.hpp"

#include <fmt/format.h>

#include "secrets/masking.hpp"

namespace piccolo::programs {

Actions::Actions(sim::Simulation& simulation, const ProgramStates& states)
    : simulation_(simulation), states_(states) {
  simulation_.world().add_observer(*this);
}

void Actions::add(ProcessId node, ProcessId helper) {
  simulation_.add_action(node, helper);
  commands_[helper] = sim::cut_line(states_.of(helper).command.text, 200);
}

void Actions::program_started(ProcessId process) {
  const auto found = commands_.find(process);
  if (found == commands_.end()) return;
  simulation_.note(
      fmt::format("{} runs `{}`", simulation_.world().process_name(process), found->second));
  const auto [state, is_new] = has_succeeded_.try_emplace(found->second);
  if (!is_new) return;
  simulation_.require_in_some_run(
      fmt::format("the action `{}` never exited with 0; `replay` shows its output", found->second),
      [&has_succeeded = state->second] { return has_succeeded; });
}

void Actions::program_exited(ProcessId process, int code) {
  const auto found = commands_.find(process);
  if (found != commands_.end() && code == 0) has_succeeded_[found->second] = true;
}

}  // namespace piccolo::programs
