#include "unanswered_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

using piccolo::detail::Failure;
using LinesByTime = std::multimap<TimePoint, std::string>;

// Those that were active while it waited, or else the last one that its connection has met.
std::string faults_of_request(const HealthFacts& facts, HostPair hosts, TimePoint sent,
                              TimePoint connected) {
  constexpr std::size_t shown_max = 3;
  Excuses::Faults faults = facts.excuses.of_link(hosts, sent);
  if (faults.empty()) {
    const Excuses::Faults earlier = facts.excuses.of_link(hosts, connected);
    if (!earlier.empty()) faults = {earlier.back()};
  }
  std::string text;
  for (std::size_t at = 0; at < std::min(faults.size(), shown_max); ++at) {
    text += fmt::format("{}`{}` at {} s", at == 0 ? "; hit by " : ", ", faults[at].line,
                        format_seconds(faults[at].from.time_since_epoch()));
  }
  return faults.size() <= shown_max
             ? text
             : fmt::format("{} and {} more", text, faults.size() - shown_max);
}

void add_of_attempt(const World& world, const HealthFacts& facts, ProcessId process,
                    LinesByTime& lines) {
  const AttemptTraffic& traffic = *facts.requests.of(process);
  const ProgramState& program = facts.states.of(process);
  if (!program.running_since && !program.has_failed()) return;
  const HostId caller = world.process_host(process);
  const auto add = [&](const SentRequest& request) {
    const bool is_local = request.server.address.canonical().is_loopback();
    const std::optional<HostId> server =
        is_local ? caller : facts.connections.host_at(request.server.address);
    lines.emplace(request.at,
                  fmt::format("{} -> {}: {}{}", world.process_name(process),
                              server ? world.host_name(*server) : request.server.to_string(),
                              request.text.empty() ? "connect" : request.text,
                              faults_of_request(facts, {caller, server.value_or(caller)},
                                                request.at, request.connected_at)));
  };
  for (const auto& [key, request] : traffic.unanswered) add(request);
  if (!traffic.connects.empty() && !traffic.connects.back().is_refused)
    add(traffic.connects.back());
}

// Without a decoded request, nothing says that the program expects a reply.
void add_of_others(const World& world, const HealthFacts& facts, LinesByTime& lines) {
  constexpr std::size_t characters_max = 120;
  for (const auto& [id, each] : facts.connections.open()) {
    if (each.request.empty() || !each.is_open[0] || facts.requests.of(each.caller) != nullptr)
      continue;
    std::vector<sim::traffic::Message> messages;
    sim::traffic::make_decoder()->decode({Role::client, 0, each.request}, messages);
    const std::string faults = faults_of_request(facts, each.hosts, each.request_at, each.opened);
    if (messages.empty() || !messages.front().needs_reply || faults.empty()) continue;
    lines.emplace(each.request_at,
                  fmt::format("{} -> {}: {}{}", world.process_name(each.caller),
                              world.host_name(each.hosts.server),
                              sim::cut_line(messages.front().text, characters_max), faults));
  }
}

// They wait for nothing that the simulator can see.
Failure::Section busy_tests(const World& world, const HealthFacts& facts) {
  Failure::Section section;
  for (const RunProcesses::Client& client : facts.processes.clients) {
    const std::optional<TimePoint> since = facts.states.of(client.run).running_since;
    if (!client.must_succeed || !since || facts.attempts.has_passed(client.run)) continue;
    section.lines.push_back(
        {std::nullopt,
         fmt::format("{} has been running since {} s; if it needs longer, raise `recovery_timeout`",
                     world.process_name(client.run), format_seconds(since->time_since_epoch()))});
  }
  return section;
}

}  // namespace

piccolo::detail::RunFacts::Timeout unanswered_requests(const World& world,
                                                       const HealthFacts& facts) {
  constexpr std::size_t shown_max = 8;
  LinesByTime lines;
  for (ProcessId process = 0; process < world.process_count(); ++process) {
    if (facts.requests.of(process) != nullptr) add_of_attempt(world, facts, process, lines);
  }
  add_of_others(world, facts, lines);
  if (lines.empty()) return {{busy_tests(world, facts)}, std::nullopt};
  Failure::Section section{"requests that were never answered", {}};
  if (lines.size() > shown_max)
    section.heading += fmt::format(", the first {} of {}", shown_max, lines.size());
  for (const auto& [at, text] : lines) {
    if (section.lines.size() < shown_max) section.lines.push_back({at, text});
  }
  return {{std::move(section)}, lines.begin()->first};
}

}  // namespace piccolo::programs
