#include "piccolo/net_sim/detail/saved_starts.hpp"

#include "process_instance.hpp"

namespace piccolo::detail {

SavedStarts& SavedStarts::of(const World& world) noexcept { return world.impl_->saved_starts; }

SavedStarts& SavedStarts::of(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().world.saved_starts;
}

FaultCounts& SavedStarts::fault_counts(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().world.faults;
}

}  // namespace piccolo::detail
