#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "faults/rules.hpp"
#include "piccolo/compat/fault_plan.hpp"

namespace piccolo {

void schedule(World& world, FaultPlan plan, const FaultScene& scene,
              const std::function<void(std::string_view)>& note,
              const std::shared_ptr<const bool>& called_off) {
  for (Fault& fault : plan) {
    const TimePoint begins(fault.at);
    const Duration lasting = fault.lasting;
    const std::string text = describe(fault, scene);
    const auto injected = std::make_shared<std::optional<Injected>>();  // empty: has not begun
    world.at(begins, [&world, fault = std::move(fault), injected, note, text, called_off] {
      if (called_off && *called_off) return;
      if (note) note(text);
      Injected& handles = injected->emplace(rules_of(fault.kind).inject(world, fault));
      if (fault.lasting.count() > 0) return;
      handles.one.detach();
      handles.other.detach();
    });
    if (lasting.count() == 0) continue;
    world.at(begins + lasting, [injected, note, text] {
      if (!*injected) return;
      if (note) note("over: " + text);
      (*injected)->one.heal();
      (*injected)->other.heal();
    });
  }
}

Duration aftermath(const FaultPlan& plan) noexcept {
  Duration longest{0};
  for (const Fault& fault : plan) {
    if (fault.kind == FaultKind::names) longest = std::max(longest, fault.by);
  }
  return longest;
}

}  // namespace piccolo
