#include "line_patterns.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>
#include <vector>

#include "checks/fail_line.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {

LinePatterns::LinePatterns(sim::Simulation& simulation) : simulation_(simulation) {
  simulation_.world().add_observer(*this);
}

void LinePatterns::add(ProcessId process, const sim::ProgramSection& section) {
  if (section.never_prints || section.leader) sections_[process] = &section;
  if (!section.leader || std::exchange(has_role_, true)) return;
  simulation_.role("leader",
                   [this] { return leader_ ? std::vector{*leader_} : std::vector<ProcessId>(); });
}

void LinePatterns::program_printed(ProcessId process, std::string_view line) {
  const auto found = sections_.find(process);
  if (found == sections_.end()) return;
  const sim::ProgramSection& section = *found->second;
  const std::string& name = simulation_.world().process_name(process);
  if (line.ends_with('\r')) line.remove_suffix(1);
  const auto matches = [line](const std::optional<Pattern>& pattern) {
    return pattern && (pattern->is_in(line) ||
                       (line.contains('\x1b') && pattern->is_in(without_colours(line))));
  };
  try {
    if (matches(section.never_prints)) {
      simulation_.violated("never_prints",
                           fmt::format("{} printed `{}`", name, sim::cut_line(line, 1000)));
    } else if (section.never_prints) {
      const bool is_during_faults = !simulation_.is_setting_up() && !simulation_.healed();
      simulation_.evaluated("never_prints", 1, is_during_faults ? 1 : 0);
    }
    if (leader_ != process && matches(section.leader)) {
      leader_ = process;
      simulation_.note(name + " is the leader");
      simulation_.world().reached(process, "became leader");
    }
  } catch (const std::runtime_error& error) {
    simulation_.reject(fmt::format("{}: {}", name, error.what()));
  }
}

std::string exact_pattern(std::string_view text) {
  std::string pattern = "^";
  for (const char c : text) {
    if (std::string_view(R"(\^$.|?*+()[]{})").contains(c)) pattern += '\\';
    pattern += c;
  }
  return pattern + "$";
}

}  // namespace piccolo::programs
