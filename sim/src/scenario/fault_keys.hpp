#pragma once

// `[faults]`: random faults and their settings, or listed faults.

#include <span>
#include <string>

#include "piccolo/sim/fault_profile.hpp"
#include "piccolo/sim/scenario.hpp"
#include "scenario/keys.hpp"

namespace piccolo::sim {

// The scenario that is being read, with the state of the reader.
struct FaultTarget {
  Scenario& scenario;
  const Reading& reading;
};

std::span<const Key<FaultTarget>> fault_keys();
std::span<const Key<KindProfile>> fault_kind_keys();  // of `[faults.KIND]`

void read_faults(const TomlValue& section, Scenario& scenario, Reading& reading);

// Reads a list of lines, with their places.
void read_lines(const ConfigValue& value, std::vector<ListedFault>& lines, const Reading& reading);

// "2 per minute", "3 per 10s"
std::string format_rate(const FaultRate& rate);

}  // namespace piccolo::sim
