#include "timed_clients.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {

void TimedClients::add(ProcessId process, const sim::ProgramSection* section) {
  clients_[process].section = section;
  if (section != nullptr) simulation_.remark([this, section] { return remark_on(*section); });
}

void TimedClients::take(ProcessId process, const CheckLine& line) {
  const CheckRow& row = *line.row;
  if (row.timing == CheckRow::Timing::none || !clients_.contains(process)) return;
  std::set<ProcessId>& printers = printers_[fmt::format("{} {}", row.keyword, line.fields[0])];
  if (!printers.insert(process).second) return;
  clients_.at(process).keyword = row.keyword;
  const bool is_shared =
      printers.size() > 1 || (row.timing == CheckRow::Timing::of_all_names && clients_.size() > 1);
  for (const ProcessId each : printers) clients_.at(each).is_contender |= is_shared;
  spare();
}

// Clients of one section run the same command. So until both have printed such a line, they may
// turn out to share its NAME.
void TimedClients::spare() {
  for (auto& [process, client] : clients_) {
    const auto may_share = [&client](const auto& other) {
      return other.second.section == client.section &&
             other.second.keyword.empty() != client.keyword.empty();
    };
    client.is_spared = client.is_contender || std::ranges::any_of(clients_, may_share);
    if (client.is_spared) {
      simulation_.depends_on_timing(process);
    } else {
      simulation_.ceases_to_depend_on_timing(process);
    }
  }
}

std::string TimedClients::remark_on(const sim::ProgramSection& section) const {
  const sim::Scenario& scenario = simulation_.scenario();
  if (scenario.listed || !scenario.faults.has(FaultKind::pause) ||
      !scenario.profile.aim.targets.empty() ||
      !scenario.profile.of(FaultKind::pause).aim.targets.empty())
    return {};
  for (const auto& [process, client] : clients_) {
    if (client.section != &section || !client.is_spared || client.keyword.empty()) continue;
    return fmt::format(
        "random faults do not pause the client {}, because its `{}` depends on when it is printed; "
        "to pause it anyway, set `targets = [\"nodes\", \"clients\"]` in `[faults.pause]`",
        section.name, client.keyword);
  }
  return {};
}

}  // namespace piccolo::programs
