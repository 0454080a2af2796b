#include "trace/follow/step_log.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "trace/follow/occurrences.hpp"

namespace piccolo::sim {

LoggedStep& StepLog::add(PathStep::Kind kind, std::optional<ProcessId> process, std::string text,
                         StepRank rank) {
  LoggedStep& step = steps.emplace_back();
  step.number = steps.size() - 1;
  step.kind = kind;
  step.at = world.now();
  step.event = std::max<std::uint64_t>(world.trace().count(), 1) - 1;
  step.text = std::move(text);
  step.rank = rank;
  if (!process) return step;
  step.from = one_line(world.process_name(*process));
  step.hosts = {world.process_host(*process)};
  return step;
}

std::string StepLog::short_text(std::string_view text) const {
  constexpr std::size_t bytes_max = 96;
  return excerpt(text, value, bytes_max);
}

LoggedStep* StepLog::last_outage(HostId host) {
  for (LoggedStep& step : steps | std::views::reverse) {
    if (step.kind == PathStep::Kind::fault && std::ranges::count(step.hosts, host) > 0 &&
        (step.has_killed || step.at == world.now() || step.stops_programs_at(world.now())))
      return &step;
  }
  return nullptr;
}

}  // namespace piccolo::sim
