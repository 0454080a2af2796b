#pragma once

// The world of `piccolo run`: the programs of piccolo.toml, from their setup to `final`.

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "file_extension.hpp"
#include "phases/control_kinds.hpp"
#include "phases/first_attempts.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::programs {

class ProgramsExtension : public FileExtension {
 public:
  sim::RunPolicy policy() const override;
  void fit_policy(const sim::Scenario& scenario, sim::RunPolicy& to) const override;
  std::string complete_scenario(sim::ChosenWorld& chosen,
                                const sim::RunLimit& limit) const override;
  void test_checks(const sim::WorldDescription& world, const sim::Scenario& scenario,
                   const sim::CampaignOptions& options, sim::RunTotals& totals) const override;
  std::string explain_failures(const sim::WorldDescription& world, const sim::Scenario& scenario,
                               const sim::CampaignOptions& options) const override;

 private:
  const MeasuredTests& measure(const sim::WorldDescription& world, const sim::Scenario& scenario,
                               const sim::RunLimit& limit) const;

  // A command can ask several times.
  mutable std::optional<std::pair<sim::Programs, MeasuredTests>> measured_;
};

// The `build` function of the world, of a control run, or of a run that measures the tests.
void build_programs(sim::Simulation& sim, std::optional<ControlKind> control,
                    std::optional<Measurement> measurement = {});

// The extension must outlive the world.
sim::WorldDescription programs_world(const ProgramsExtension& extension);

}  // namespace piccolo::programs
