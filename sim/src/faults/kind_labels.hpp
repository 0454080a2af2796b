#pragma once

// The names of fault kinds in text that people read: help, error messages and summaries. They are
// the names that fault lines use. JSON, campaign logs and repro files use `fault_kind_name`, which
// differs only in calling the kind `kill` by its earlier name `crash`. Both names are accepted as
// input.

#include <string>
#include <string_view>

#include "piccolo/net_sim/fault_kinds.hpp"

namespace piccolo {

inline std::string_view fault_kind_label(FaultKind kind) noexcept {
  return kind == FaultKind::crash ? "kill" : fault_kind_name(kind);
}

// Replaces the names in a list such as `all,-crash` with their labels.
inline std::string with_labels(std::string kinds) {
  const std::string_view name = fault_kind_name(FaultKind::crash);
  if (const std::size_t at = kinds.find(name); at != std::string::npos)
    kinds.replace(at, name.size(), fault_kind_label(FaultKind::crash));
  return kinds;
}

}  // namespace piccolo
