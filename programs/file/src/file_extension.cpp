#include "file_extension.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "section_rules.hpp"

piccolo::sim::RunPolicy piccolo::programs::FileExtension::policy() const {
  return {.kind = sim::WorldKind::user_programs,
          .guards = 2,
          .other_seeds = 4,
          .guesses = 2,
          .polishing_events = 32'000,
          .nearby_events = 160'000,
          .nearby_runs_min = 16,
          .nearby_runs_max = 40,
          .runs_per_setup = 4,
          .checkpoint_events = 100,
          .replies_until_working = 10,  // the first ones are often handshakes or errors
          .nearby_jitter_percent_max = 100};
}

void piccolo::programs::FileExtension::fit_policy(const sim::Scenario& scenario,
                                                  sim::RunPolicy& to) const {
  for (const sim::ProgramSection& node : scenario.programs.nodes) {
    to.works_after_setup |= node.ready && node.ready.text != "none";
    if (!node.trusted) continue;
    const std::uint32_t count = scenario.programs.count_of(node);
    for (std::uint32_t index = count == 0 ? 0 : 1; index <= count; ++index) {
      to.trusted_nodes.push_back(index == 0 ? node.name : node.name + std::to_string(index));
      if (!node.durable) to.not_durable_nodes.push_back(to.trusted_nodes.back());
    }
    // Each restart of a stateless node resets its host.
    const sim::ProgramSection* const owner = owner_of_hosts(scenario.programs, node);
    if (owner == nullptr || !owner->stateless) continue;
    for (std::string& host : scenario.programs.hosts_of(node)) {
      to.unstoppable_nodes.push_back(host);
      to.trusted_nodes.push_back(std::move(host));
    }
  }
}

const piccolo::detail::WorldExtension* piccolo_program_file_extension() {
  static const piccolo::programs::FileExtension extension;
  return &extension;
}
