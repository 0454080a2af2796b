#include "trace/follow/step_log.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "trace/follow/occurrences.hpp"

namespace piccolo::sim {

void LoggedStep::add_remark(std::string_view more) {
  remark.append(remark.empty() || more.empty() ? "" : "; ").append(more);
}

LoggedStep& StepLog::add(PathStep::Kind kind, ProcessId process, std::string text, StepRank rank) {
  LoggedStep& step = steps.emplace_back();
  step.number = steps.size() - 1;
  step.faults_before = faults.all().size();
  step.kind = kind;
  step.at = step.opened_at = world.now();
  step.event = std::max<std::uint64_t>(world.trace().count(), 1) - 1;
  step.text = std::move(text);
  step.rank = rank;
  step.process = process;
  step.from = one_line(world.process_name(process));
  step.hosts = {world.process_host(process)};
  return step;
}

StepLog::Hit& StepLog::hit(const RunFault& fault, StepRank rank) {
  Hit& found = hits[fault.number];
  found.rank = std::min(found.rank, rank);
  return found;
}

std::string StepLog::short_text(std::string_view text) const {
  constexpr std::size_t bytes_max = 96;
  return excerpt(text, value, bytes_max);
}

std::string quoted_file(std::string_view path) {
  constexpr std::size_t characters_max = 200;
  return "`" + printable(path, characters_max) + "`";
}

std::optional<HostId> host_at(const World& world, ProcessId from, const Endpoint& endpoint) {
  const Address address = endpoint.canonical().address;
  if (address.is_loopback()) return world.process_host(from);
  for (HostId host = 0; host < world.host_count(); ++host) {
    if (world.host_address(host) == address ||
        world.host_address(host, Address::Family::v6) == address)
      return host;
  }
  return std::nullopt;
}

}  // namespace piccolo::sim
