#pragma once

// Each fault belongs to one family, and can have the effects of others: a power loss also kills.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/fault_set.hpp"

namespace piccolo {

using FaultFamily = FaultSet::Family;
// A bit for each. Of two sets, the smaller number is the more ordinary one.
using Families = std::uint64_t;

inline constexpr std::array<std::string_view, 9> family_names{
    "deploys", "network", "stalls", "kills", "power", "moves", "clocks", "disks", "failed-syncs"};
inline constexpr Families all_families = (Families{1} << family_names.size()) - 1;
// The search for causes treats the hosts that stay faulty as one more family, the least ordinary.
inline constexpr Families lost_hosts_bit = all_families + 1;

constexpr Families family_bit(FaultFamily family) noexcept {
  return Families{1} << static_cast<unsigned>(family);
}

std::optional<FaultFamily> parse_family(std::string_view name) noexcept;
std::string families_text(Families families, std::string_view separator = ", ");

// `form` is that of `Fault`. A preemption has no family, and the abrupt move of a server has two.
Families family_of(FaultKind kind, std::uint8_t form) noexcept;
// The family, and those whose faults all have its effect.
Families with_effect_of(FaultFamily family) noexcept;
// Those whose exclusion removes the fault.
Families effects_of(FaultKind kind, std::uint8_t form) noexcept;
// Those of all its forms.
Families families_of(FaultKind kind) noexcept;

}  // namespace piccolo
