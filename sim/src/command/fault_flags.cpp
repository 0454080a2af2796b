#include "command/fault_flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "faults/families.hpp"
#include "faults/kind_labels.hpp"
#include "faults/stable_sort.hpp"
#include "piccolo/config/text_input.hpp"
#include "piccolo/sim/usage.hpp"
#include "scenario/aim_keys.hpp"

namespace piccolo::sim {
namespace {

// The limits also end the reading of devices and endless pipes.
void read_fault_list(const std::string& name, std::vector<ListedFault>& faults) {
  constexpr const char* fix = "use a file with one fault per line";
  std::ifstream file(name, std::ios::binary);
  if (file) file.peek();  // a directory can be opened, but not read
  if (!file.is_open() || file.bad()) {
    throw UsageError(fmt::format("--fault-list: cannot read `{}`; {}", name, fix));
  }
  LineReader lines(file, fault_line_max,
                   fmt::format("the line is longer than {} characters; {}", fault_line_max, fix));
  for (std::string line;;) {
    const auto has_line = lines.next(line);
    const std::string place = fmt::format("{}:{}", name, lines.number());
    if (!has_line) throw UsageError(fmt::format("--fault-list: {}: {}", place, has_line.error()));
    if (!*has_line) return;
    const std::size_t begin = line.find_first_not_of(" \t");
    if (begin == std::string::npos || line[begin] == '#') continue;
    if (faults.size() >= listed_faults_max) {
      throw UsageError(fmt::format("--fault-list: `{}` has more than {} faults; use fewer", name,
                                   listed_faults_max));
    }
    faults.push_back({place, line});
  }
}

// The maximum time for a line that does not begin with a time.
Duration time_of(const ListedFault& fault) {
  const std::string_view line = fault.line;
  const std::size_t begin = std::min(line.find_first_not_of(" \t\r"), line.size());
  const auto at = parse_duration(line.substr(begin, line.find_first_of(" \t\r", begin) - begin));
  return at ? *at : Duration::max();
}

}  // namespace

void add_fault_flags(args::Command& command, WorldFlags& flags, const FaultSet& otherwise) {
  args::Option* const drawn =
      command
          .add_option("--faults", flags.faults,
                      "Random faults: all, none, a list (network,kills), or exclusions "
                      "(all,-power). Families: " +
                          families_text(all_families) +
                          ".\nThe list can also name single kinds. Kinds: " +
                          with_labels(FaultSet::known()))
          ->type_name("KINDS")
          ->default_str(otherwise.to_string());
  command
      .add_option("--fault", flags.fault_lines,
                  "Inject this fault instead of random ones, such as `2s isolate n1 for 3s`; "
                  "repeatable (syntax: docs/reference/faults.md)")
      ->type_name("LINE")
      ->default_str("none")
      ->allow_extra_args(false)
      ->excludes(drawn);
  command
      .add_option("--fault-list", flags.fault_list,
                  "Inject the faults in this file, one per line, instead of random ones")
      ->type_name("FILE")
      ->default_str("none")
      ->excludes(drawn);
  command
      .add_option(
          "--targets", flags.targets,
          "Comma-separated targets of random faults: nodes, clients, all (at once), roles or names")
      ->type_name("LIST")
      ->default_str("nodes and roles");
  command
      .add_option("--hosts-max", flags.hosts_max,
                  "Maximum number of hosts that are faulty at once, or minority")
      ->type_name("N")
      ->default_str("all");
  command
      .add_option("--faults-max", flags.faults_max,
                  "Maximum random faults per run: in total (3), per kind (power-loss=1), or both "
                  "(3,power-loss=1)")
      ->type_name("LIMITS")
      ->default_str("none");
}

void set_fault_aims(const WorldFlags& flags, Scenario& scenario) {
  FaultProfile& profile = scenario.profile;
  // Faults on the command line replace all that a file says about faults.
  if (!flags.fault_lines.empty() || flags.fault_list) profile.hosts_max = 0;
  if (flags.hosts_max) {
    const auto count = parse_hosts_max(*flags.hosts_max);
    if (!count) throw UsageError("--hosts-max: " + count.error());
    profile.hosts_max = *count;
  }
  // A repro file lists its preemptions, so random faults in their place include random ones.
  if (flags.faults && scenario.repro) profile.of(FaultKind::preempt) = {};
  const bool limits_others = flags.faults_max && (!flags.faults_max->starts_with("preempt=") ||
                                                  flags.faults_max->contains(','));
  if (scenario.listed && (flags.targets || limits_others)) {
    throw UsageError(fmt::format(
        "{}: it applies to random faults, but the faults are listed; remove one of the two",
        flags.targets ? "--targets" : "--faults-max"));
  }
  if (flags.faults_max) {
    if (const auto wrong = set_counts_max(*flags.faults_max, profile))
      throw UsageError("--faults-max: " + *wrong);
  }
  if (!flags.targets) return;
  auto targets = parse_targets(*flags.targets);
  if (!targets) throw UsageError("--targets: " + targets.error());
  profile.aim.targets = std::move(*targets);
  profile.aim.place = "--targets";
  for (KindProfile& kind : profile.kinds) kind.aim.targets.clear();
}

std::vector<ListedFault> listed_faults(const std::vector<std::string>& lines,
                                       const std::optional<std::string>& list) {
  std::vector<ListedFault> faults;
  faults.reserve(lines.size());
  for (std::size_t index = 0; index < lines.size(); ++index) {
    faults.push_back({fmt::format("--fault {}", index + 1), lines[index]});
  }
  if (list) read_fault_list(*list, faults);
  // The printed options must not depend on the original order. Lines without a time are rejected
  // later.
  return stably_sorted(std::move(faults), time_of);
}

}  // namespace piccolo::sim
