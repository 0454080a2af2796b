// Writes the result of shrinking as a scenario file or as a test case.

#include <fmt/format.h>

#include "campaign/shell_word.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/scenario_file.hpp"

namespace piccolo::sim {
namespace {

std::string count(std::uint64_t number, std::string_view what) {
  return fmt::format("{} {}{}", number, what, number == 1 ? "" : "s");
}

std::string first_line(const std::string& text) {
  return printable(text.substr(0, text.find('\n')), 300);
}

std::string origin(const ShrinkResult& result, std::string_view world) {
  const ShrinkSize& before = result.before;
  const ShrinkSize& after = result.after;
  return fmt::format("# Shrunk from seed {} of the world {}: {} to {}, {} to {}, {} to {}.\n",
                     result.scenario.repro->seed, world, count(before.faults, "fault"),
                     after.faults, count(before.hosts, "host"), after.hosts,
                     format_duration(before.duration), format_duration(after.duration));
}

std::string sureness(const ShrinkResult& result) {
  if (result.others == 0) return {};
  return fmt::format("# Fails with {} of {} other seeds.\n", result.others_broken, result.others);
}

std::string cut_short(const ShrinkResult& result) {
  switch (result.end) {
    case ShrinkEnd::smallest:
      return {};
    case ShrinkEnd::runs_max:
      return "# Stopped at the run limit: a simpler run may fail as well.\n";
    case ShrinkEnd::time_budget:
      return "# Stopped at the time budget: a simpler run may fail as well.\n";
    case ShrinkEnd::interrupted:
      return "# Interrupted: a simpler run may fail as well.\n";
  }
  return {};
}

constexpr std::string_view test_case =
    R"test(// {name}, by `{program} shrink --emit-test`. It fails as long as the run violates the invariant.
// `worlds()` gives the program's worlds, std::vector<piccolo::sim::WorldDescription>.

#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario_file.hpp"

TEST_CASE("repro: {name}") {{
  const auto all = worlds();
  const auto loaded = piccolo::sim::parse_scenario(R"{mark}({toml}){mark}",
                                                   "repro.toml", all);
  REQUIRE(loaded.has_value());
  const auto& [world, scenario] = *loaded;
  const auto run = piccolo::sim::run_world(*world, scenario, scenario.repro->seed);
  const auto broken = run.violation ? run.violation->invariant : "nothing";
  CHECK(broken != scenario.repro->invariant);
}}
)test";

}  // namespace

std::string repro_toml(const ShrinkResult& result, std::string_view world, std::string_view program,
                       std::string_view file) {
  const Violation& violation = result.violation;
  const std::string detail = first_line(violation.detail);
  return fmt::format("# `{}` fails at {}{}{}\n", violation.invariant, format_duration(violation.at),
                     detail.empty() ? "" : ": ", detail) +
         origin(result, world) + sureness(result) + cut_short(result) +
         fmt::format("# Run it: {} replay {}\n", program, shell_word(file)) +
         (result.scenario.programs.nodes.empty()
              ? "\n"
              : "# That runs the commands below: trust this file as you would a script.\n\n") +
         to_toml(result.scenario, world);
}

std::string repro_test_case(const ShrinkResult& result, std::string_view world,
                            std::string_view program) {
  const std::string name =
      fmt::format("{} shrunk from seed {}", world, result.scenario.repro->seed);
  const std::string toml = repro_toml(result, world, program, "repro.toml");
  std::string mark = "toml";  // the text of a failure could end the literal
  for (unsigned number = 1; toml.contains(")" + mark + '"'); ++number)
    mark = fmt::format("toml{}", number);
  return fmt::format(fmt::runtime(test_case), fmt::arg("name", name), fmt::arg("program", program),
                     fmt::arg("mark", mark), fmt::arg("toml", toml));
}

}  // namespace piccolo::sim
