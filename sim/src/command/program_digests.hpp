#pragma once

#include "run/world_extension.hpp"

namespace piccolo::sim {

inline bool record_programs(Scenario& scenario, std::span<const std::string> loaded,
                            const std::optional<std::string>& file) {
  return linked_extension().record_inputs(scenario, loaded, file);
}

inline std::string replaced_files(const Scenario& scenario, std::span<const std::string> loaded) {
  return linked_extension().replaced_inputs(scenario, loaded);
}

}  // namespace piccolo::sim
