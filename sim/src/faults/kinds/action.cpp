// One of the user's own commands runs beside a node.

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {
namespace {

void draw_action(Fault& fault, const FaultScene& scene, Draws& draws) {
  fault.amount = 1;
  if (scene.actions.empty()) return draw_one_process(fault, scene, draws);
  const std::size_t index = draws.below(scene.actions.size());
  const ProcessId node = scene.actions[index];
  fault.subjects = {node};
  fault.amount += std::ranges::count(std::span(scene.actions).first(index), node);
}

std::string complaint_about_action(const Fault& fault, const FaultScene& scene) {
  const std::uint32_t subject = fault.subjects[0];
  std::int64_t most = 0;
  for (const ProcessId node : scene.actions) {
    if (node == subject || !is_id(subject))
      most = std::max<std::int64_t>(most, std::ranges::count(scene.actions, node));
  }
  if (fault.amount <= most) return {};
  const std::string_view name = subject_name(subject, fault, scene);
  if (most > 0) return fmt::format("the last action of `{}` is #{}; use that or less", name, most);
  return fmt::format("`{}` has no actions; add the key `actions`, or call `Simulation::add_action`",
                     name);
}

}  // namespace

const FaultRules action_rules{.kind = FaultKind::action,
                              .needs = "a running node that has `actions`",
                              .forms = {"run action #{nth} of {process}"},
                              .draw = draw_action,
                              .inject = nullptr,
                              .traced = Traced::process,
                              .complain = complaint_about_action,
                              .usual = Usual::by_name,
                              .spares_some_hosts = true};

}  // namespace piccolo
