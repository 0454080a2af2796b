#pragma once

// Which of Antithesis' test commands a seed runs, and where.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"
#include "test_commands.hpp"

namespace piccolo::programs {

struct TestPlan {
  struct Placed {
    Instance instance;
    TestCommand command;
  };
  // A process that runs one of its commands after the other.
  struct Runner {
    Instance instance;
    std::string name;
    std::vector<TestCommand> commands;  // not empty
  };

  std::vector<std::string> hosts;  // all that have test commands, in any template
  std::vector<Runner> runners;
  std::optional<Placed> first;
  std::optional<Placed> last;  // an `eventually_` or `finally_` command
  std::size_t variants =
      0;  // the choices of a template with a singleton, or with its other drivers
};

// The seed chooses one template, and in it a singleton or all other drivers, one first command and
// one last. Throws CannotStart if any command cannot start, whether or not it is chosen. A
// `variant` replaces the seed's choice of the template and its drivers.
TestPlan plan_tests(const std::vector<Instance>& instances, Commands& commands,
                    const Random& random, std::optional<std::size_t> variant = {});

// `TestPlan::variants` of a scenario that is valid.
std::size_t count_test_variants(sim::WorldDescription world, const sim::Scenario& scenario);

}  // namespace piccolo::programs
