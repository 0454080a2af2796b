#include "command/command_extension.hpp"

#include <algorithm>

#include "run/world_extension.hpp"
#include "search/controls.hpp"

namespace piccolo::sim {

void CommandExtension::test_checks(const WorldDescription& world, const Scenario& scenario,
                                   const CampaignOptions& campaign, RunTotals& totals) const {
  constexpr DataLossControl how{.runs_max = 10, .if_stateless = "unset `storage`"};
  if (scenario.storage) test_data_loss(world, scenario, campaign, how, totals);
  test_liveness(world, scenario, campaign, totals);
  test_exits(world, scenario, campaign, totals);
}

const CommandExtension& commands_of(const WorldDescription& world) {
  static const CommandExtension none;
  const CommandExtension* const own = extension_of(world).commands();
  return own != nullptr ? *own : none;
}

std::vector<const CommandExtension*> commands_of(std::span<const WorldDescription> worlds) {
  std::vector<const CommandExtension*> all;
  for (const WorldDescription& world : worlds) {
    const CommandExtension* const each = &commands_of(world);
    if (std::ranges::count(all, each) == 0) all.push_back(each);
  }
  return all;
}

}  // namespace piccolo::sim
