#include "faults/families.hpp"

#include <algorithm>

#include "faults/rules.hpp"

namespace piccolo {

std::optional<FaultFamily> parse_family(std::string_view name) noexcept {
  const auto* const found = std::ranges::find(family_names, name);
  if (found == family_names.end()) return std::nullopt;
  return static_cast<FaultFamily>(found - family_names.begin());
}

std::string families_text(Families families, std::string_view separator) {
  std::string text;
  for (std::size_t index = 0; index < family_names.size(); ++index) {
    if ((families >> index & 1U) != 0)
      text.append(text.empty() ? "" : separator).append(family_names[index]);
  }
  return text;
}

Families family_of(FaultKind kind, std::uint8_t form) noexcept {
  using enum FaultKind;
  using enum FaultSet::Family;
  switch (kind) {
    case stop:
    case upgrade:
    case action:
      return family_bit(deploys);
    case refuse:
    case delay:
    case hup:
    case partition:
    case loss:
    case duplicate:
    case reorder:
    case hold:
    case throttle:
    case swizzle:
    case short_io:
    case names:
    case filter:
    case dead_flow:
    case dead_address:
      return family_bit(network);
    case pause:
    case suspend:
      return family_bit(stalls);
    case crash:
    case port_taken:
    case recreate:
      return family_bit(kills);
    case power_loss:
    case torn_write:
      return family_bit(power);
    case new_address:
      if (form == MoveForm::abrupt_by_name) return family_bit(moves) | family_bit(kills);
      return family_bit(form == MoveForm::orderly ? moves : kills);
    case clock_step:
    case clock_drift:
      return family_bit(clocks);
    case slow_disk:
    case full_disk:
    case no_descriptors:
    case damage:
    case new_disk:
    case read_error:
      return family_bit(disks);
    case disk_error:
      return family_bit(form == DiskErrorForm::syncs ? failed_syncs : disks);
    case ignored_sync:
      return family_bit(failed_syncs);
    case preempt:
      break;
  }
  return 0;
}

Families with_effect_of(FaultFamily family) noexcept {
  using enum FaultSet::Family;
  return family_bit(family) | (family == kills ? family_bit(power) : 0) |
         (family == disks ? family_bit(failed_syncs) : 0);
}

Families effects_of(FaultKind kind, std::uint8_t form) noexcept {
  using enum FaultSet::Family;
  Families effects = family_of(kind, form);
  for (const FaultFamily each : {kills, disks}) {
    if ((with_effect_of(each) & effects) != 0) effects |= family_bit(each);
  }
  if (kind == FaultKind::new_address) effects |= family_bit(moves);
  if (kind == FaultKind::new_disk) effects |= family_bit(kills);
  if (kind == FaultKind::slow_disk) effects |= family_bit(stalls);
  return effects;
}

// The first two forms of a kind have all its families.
Families families_of(FaultKind kind) noexcept { return family_of(kind, 0) | family_of(kind, 1); }

}  // namespace piccolo
