#include "test_commands.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "launch/find_executable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/posix/container.hpp"
#include "section_rules.hpp"

namespace piccolo::programs {
namespace {

using sim::ProgramSection;

// In the order of `TestCommand::Kind`.
constexpr std::array<std::string_view, 7> command_prefixes{
    "first_",   "parallel_driver_", "serial_driver_", "singleton_driver_",
    "anytime_", "eventually_",      "finally_"};

std::vector<os::TreeName> names_in(const os::BaseTree& tree, const std::string& directory) {
  const std::optional<std::string> real = tree.resolve(directory);
  const bool is_directory = real && S_ISDIR(tree.find(*real).value_or(os::TreeEntry()).mode);
  return is_directory ? tree.list(*real) : std::vector<os::TreeName>();
}

}  // namespace

std::vector<TestCommand> test_commands_of(const ProgramSection& section, Commands& commands) {
  const std::string root = "/opt/antithesis/test/v1";
  std::vector<TestCommand> found;
  if (!section.container.image || !section.on.empty() || section.job || section.must_succeed)
    return found;
  const os::BaseTreePtr tree = posix::tree_of(*commands.container_of(section));
  for (const os::TreeName& test : names_in(*tree, root)) {
    if (test.name.starts_with("helper_")) continue;
    const std::string directory = os::path_in(root, test.name);
    for (const os::TreeName& file : names_in(*tree, directory)) {
      const auto* const prefix = std::ranges::find_if(
          command_prefixes, [&file](std::string_view each) { return file.name.starts_with(each); });
      const std::string path = os::path_in(directory, file.name);
      if (prefix == command_prefixes.end() ||
          S_ISDIR(tree->status(path).value_or(os::TreeEntry()).mode))
        continue;
      found.push_back({static_cast<TestCommand::Kind>(prefix - command_prefixes.begin()),
                       test.name,
                       file.name,
                       {command_of_words({path}), section.container.image.place}});
    }
  }
  return found;
}

sim::Programs with_workloads_as_clients(sim::Simulation& simulation,
                                        const sim::Programs& programs) {
  Commands commands(simulation, programs);
  std::set<std::string> workloads;
  bool has_other_server = false;
  for (const ProgramSection& node : programs.nodes) {
    if (!test_commands_of(node, commands).empty()) {
      workloads.insert(node.name);
    } else {
      has_other_server |= !node.job && node.on.empty();
    }
  }
  sim::Programs changed = programs;
  if (!has_other_server) return changed;
  for (const ProgramSection* const each : changed.sections()) {
    for (const ProgramSection::Dependency& other : each->depends_on) workloads.erase(other.node);
    if (const ProgramSection* const owner = owner_of_hosts(changed, *each))
      workloads.erase(owner->name);
    if (each->init || each->upgrade) workloads.erase(each->name);
  }
  const auto is_workload = [&](const ProgramSection& node) {
    return workloads.contains(node.name);
  };
  std::ranges::copy_if(programs.nodes, std::back_inserter(changed.clients), is_workload);
  std::erase_if(changed.nodes, is_workload);
  return changed;
}

}  // namespace piccolo::programs
