#include "file_extension.hpp"

#include <algorithm>

piccolo::sim::RunPolicy piccolo::programs::FileExtension::policy() const {
  return {.has_costly_runs = true, .has_independent_checks = true, .has_opaque_programs = true};
}

bool piccolo::programs::FileExtension::waits_until_ready(const sim::Scenario& scenario) const {
  return std::ranges::any_of(scenario.programs.nodes,
                             [](const auto& node) { return !node.ready.text.empty(); });
}

const piccolo::detail::WorldExtension* piccolo_program_file_extension() {
  static const piccolo::programs::FileExtension extension;
  return &extension;
}
