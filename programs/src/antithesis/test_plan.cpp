#include "test_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>

#include "phases/image_defaults.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {
namespace {

using CommandKind = TestCommand::Kind;
using PlacedCommands = std::vector<TestPlan::Placed>;

PlacedCommands of_kinds(const PlacedCommands& all, std::initializer_list<CommandKind> kinds) {
  PlacedCommands chosen;
  std::ranges::copy_if(all, std::back_inserter(chosen), [kinds](const TestPlan::Placed& each) {
    return std::ranges::count(kinds, each.command.kind) > 0;
  });
  return chosen;
}

std::optional<TestPlan::Placed> one_of(const PlacedCommands& all, Draws& draws) {
  if (all.empty()) return std::nullopt;
  return all[draws.below(all.size())];
}

void add_runners(const PlacedCommands& commands, std::initializer_list<std::string_view> suffixes,
                 TestPlan& plan) {
  for (const std::string_view suffix : suffixes) {
    for (const auto& [instance, command] : commands) {
      const std::string name = fmt::format("{}-{}", instance.name, suffix);
      if (plan.runners.empty() || plan.runners.back().name != name)
        plan.runners.push_back({instance, name, {}});
      plan.runners.back().commands.push_back(command);
    }
  }
}

struct DriverChoice {
  const PlacedCommands* of_template;
  std::optional<TestPlan::Placed> singleton;
};

std::vector<DriverChoice> all_driver_choices(
    const std::map<std::string, PlacedCommands>& templates) {
  using enum CommandKind;
  std::vector<DriverChoice> choices;
  for (const auto& [name, all] : templates) {
    const PlacedCommands singletons = of_kinds(all, {singleton});
    for (const TestPlan::Placed& each : singletons) choices.push_back({&all, each});
    if (singletons.empty() || !of_kinds(all, {parallel, serial}).empty())
      choices.push_back({&all, std::nullopt});
  }
  return choices;
}

void choose_in_template(const PlacedCommands& all, const DriverChoice* given, Draws& draws,
                        TestPlan& plan) {
  using enum CommandKind;
  plan.first = one_of(of_kinds(all, {first}), draws);
  plan.last = one_of(of_kinds(all, {eventually, finally}), draws);
  const PlacedCommands repeated = of_kinds(all, {parallel, serial});
  const auto alone =
      given != nullptr ? given->singleton : one_of(of_kinds(all, {singleton}), draws);
  if (alone && (given != nullptr || repeated.empty() || draws.chance(1, 2))) {
    add_runners({*alone}, {"driver"}, plan);
  } else {
    add_runners(repeated, {"driver1", "driver2", "driver3"}, plan);
  }
  add_runners(of_kinds(all, {anytime}), {"anytime"}, plan);
}

}  // namespace

TestPlan plan_tests(const std::vector<Instance>& instances, Commands& commands,
                    const Random& random, std::optional<std::size_t> variant) {
  using enum CommandKind;
  TestPlan plan;
  std::map<std::string, PlacedCommands> templates;
  for (const Instance& instance : instances) {
    for (const TestCommand& each : test_commands_of(*instance.section, commands)) {
      commands.tool(instance, each.command, nullptr);
      templates[each.test].push_back({instance, each});
      if (plan.hosts.empty() || plan.hosts.back() != instance.host)
        plan.hosts.push_back(instance.host);
    }
  }
  for (const auto& [name, all] : templates) {
    if (!of_kinds(all, {parallel, serial, singleton, anytime}).empty()) continue;
    throw CannotStart(
        fmt::format("{}: the test template `{}` has no driver or `anytime_` command; add one",
                    all.front().command.command.place, printable(name)));
  }
  if (templates.empty()) return plan;
  Draws draws = random.stream("test commands");
  const auto chosen =
      std::next(templates.begin(), static_cast<std::ptrdiff_t>(draws.below(templates.size())));
  const std::vector<DriverChoice> choices = all_driver_choices(templates);
  plan.variants = choices.size();
  const DriverChoice* const given = variant ? &choices.at(*variant) : nullptr;
  choose_in_template(given != nullptr ? *given->of_template : chosen->second, given, draws, plan);
  return plan;
}

// Only the images say which test commands there are.
std::size_t count_test_variants(sim::WorldDescription world, const sim::Scenario& scenario) {
  std::size_t variants = 0;
  world.build = [&variants](sim::Simulation& sim) {
    const sim::Programs programs = with_image_defaults(sim.scenario().programs);
    Commands commands(sim, programs);
    std::vector<Instance> all = node_instances(programs);
    std::ranges::copy(client_instances(programs), std::back_inserter(all));
    for (const Instance& each : all) commands.expect_files_on(each.host);
    variants = plan_tests(all, commands, sim.random()).variants;
    sim.refuse("it is only inspected");
  };
  static_cast<void>(sim::complaint_about(world, scenario));
  return variants;
}

}  // namespace piccolo::programs
