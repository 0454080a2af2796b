#include "renamed_programs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <vector>

namespace piccolo::programs {
namespace {

using Renames = std::map<std::string, std::string, std::less<>>;

// Sections can also be added or removed, so only those whose names are gone or new are paired.
void add_renames(const std::vector<sim::ProgramSection>& then,
                 const std::vector<sim::ProgramSection>& now, Renames& renames) {
  std::set<std::string> names;
  std::vector<const sim::ProgramSection*> added;
  for (const sim::ProgramSection& each : now) {
    for (std::string& name : each.numbered_names()) names.insert(std::move(name));
    if (std::ranges::count(then, each.name, &sim::ProgramSection::name) == 0)
      added.push_back(&each);
  }
  std::size_t paired = 0;
  for (const sim::ProgramSection& old : then) {
    const auto same = std::ranges::find(now, old.name, &sim::ProgramSection::name);
    if (same == now.end() && paired == added.size()) continue;
    const sim::ProgramSection& successor = same != now.end() ? *same : *added[paired++];
    const std::vector<std::string> from = old.numbered_names();
    const std::vector<std::string> to = successor.numbered_names();
    for (std::size_t index = 0; index < std::min(from.size(), to.size()); ++index) {
      if (!names.contains(from[index])) renames.emplace(from[index], to[index]);
    }
  }
}

// Leaves the names of probes and files, and the article of "a message" and "a stream".
std::string renamed(std::string_view line, const Renames& renames) {
  std::string text;
  while (!line.empty()) {
    const std::size_t length =
        line.starts_with('"') ? line.find('"', 1) : line.find_first_of(" ,|{}[]");
    const std::string_view word = line.substr(0, length);
    line.remove_prefix(word.size());
    const auto found = renames.find(word);
    const bool is_other =
        text.ends_with(" files ") || line.starts_with(" message") || line.starts_with(" stream");
    text += found == renames.end() || is_other ? word : found->second;
    text += line.substr(0, 1);
    line.remove_prefix(line.empty() ? 0 : 1);
  }
  return text;
}

}  // namespace

std::string follow_renames(sim::Scenario& scenario, const sim::Programs& recorded) {
  if (!scenario.repro || !scenario.listed) return {};
  Renames renames;
  add_renames(recorded.nodes, scenario.programs.nodes, renames);
  add_renames(recorded.clients, scenario.programs.clients, renames);
  for (ListedFault& each : *scenario.listed) each.line = renamed(each.line, renames);
  std::string& invariant = scenario.repro->invariant;
  const std::size_t blank = invariant.find(' ');  // "db keeps running"
  if (const auto found = renames.find(invariant.substr(0, blank));
      blank != std::string::npos && found != renames.end())
    invariant.replace(0, blank, found->second);
  std::string warnings;
  for (const auto& [from, to] : renames)
    warnings += fmt::format("warning: `{}` of the repro file is taken to be `{}`\n", from, to);
  return warnings;
}

}  // namespace piccolo::programs
