#include "file_extension.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

piccolo::sim::RunPolicy piccolo::programs::FileExtension::policy() const {
  return {.guards = 2,
          .other_seeds = 4,
          .guesses = 3,
          .polishing_runs = 8,
          .nearby_runs_max = 40,
          .nearby_jitter_percent_max = 100,
          .preempts_at_random = true,
          .runs_per_setup = 10,
          .checkpoint_events = 100,
          .can_keep_state = false,
          .can_read_faults = false,
          .has_independent_checks = true,
          .has_opaque_programs = true};
}

bool piccolo::programs::FileExtension::waits_until_ready(const sim::Scenario& scenario) const {
  return std::ranges::any_of(scenario.programs.nodes, [](const auto& node) {
    return node.ready && node.ready.text != "none";
  });
}

bool piccolo::programs::FileExtension::is_trusted(const sim::Scenario& scenario,
                                                  std::string_view node) const {
  for (const sim::ProgramSection& section : scenario.programs.nodes) {
    if (!section.trusted) continue;
    const std::uint32_t count = scenario.programs.count_of(section);
    if (count == 0 && node == section.name) return true;
    for (std::uint32_t index = 1; index <= count; ++index) {
      if (node == section.name + std::to_string(index)) return true;
    }
  }
  return false;
}

const piccolo::detail::WorldExtension* piccolo_program_file_extension() {
  static const piccolo::programs::FileExtension extension;
  return &extension;
}
