#pragma once

// The world of `piccolo run`: the programs of piccolo.toml, from their setup to `final`.

#include <string>

#include "file_extension.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::programs {

class ProgramsExtension : public FileExtension {
 public:
  sim::RunPolicy policy() const override;
  void fit_policy(const sim::Scenario& scenario, sim::RunPolicy& to) const override;
  void test_checks(const sim::WorldDescription& world, const sim::Scenario& scenario,
                   const sim::CampaignOptions& options, sim::RunTotals& totals) const override;
  std::string explain_failures(const sim::WorldDescription& world, const sim::Scenario& scenario,
                               const sim::CampaignOptions& options) const override;
};

// The extension must outlive the world.
sim::WorldDescription programs_world(const ProgramsExtension& extension);

}  // namespace piccolo::programs
