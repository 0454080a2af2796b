// The conditions that a run waits for after its faults: those of `eventually`, and Piccolo's own.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "run/simulation_impl.hpp"

namespace piccolo::sim {

std::string Simulation::Impl::await(std::string name, Duration within, Condition comes_true,
                                    State state) {
  if (names.contains(name)) name += " (built in)";
  face.eventually(name, within, std::move(comes_true), std::move(state));
  eventuals.back().is_declared = false;
  return name;
}

void Simulation::Impl::release_clients() {
  const auto needs_clients = [this](const Eventually& each) {
    return !each.met && (each.is_declared || !verdict.is_precondition(each.name));
  };
  if (phase != RunPhase::recovery || std::ranges::any_of(eventuals, needs_clients)) return;
  for (const ProcessId process : processes) {
    if (output.is_client(process)) stop(process);
  }
}

bool Simulation::Impl::all_met() const noexcept {
  return std::ranges::all_of(eventuals, &Eventually::met);
}

void Simulation::Impl::check_eventuals() {
  bool any_new = false;
  for (Eventually& each : eventuals) {
    if (each.met || !attempt("the `eventually` condition", each.name, each.condition)) continue;
    each.met = true;
    any_new = true;
    if (is_logging()) note(fmt::format("condition `{}` met", each.name));
  }
  if (any_new && all_met()) interrupt();
}

}  // namespace piccolo::sim
