#include "dropped_requests.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/sim/detail/error_words.hpp"
#include "piccolo/sim/scenario.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {

DroppedRequests::DroppedRequests(sim::Simulation& simulation, const HealthFacts& facts)
    : simulation_(simulation), world_(simulation.world()), facts_(facts) {
  world_.add_observer(*this);
  const sim::Scenario& scenario = simulation.scenario();
  for (const RunProcesses::Node& node : facts.processes.nodes) {
    if (!node.section->drains) continue;
    simulation_.evaluated(invariant_of(node.run), 0, 0);
    simulation_.group_by_name(invariant_of(node.run));
    if (scenario.listed || !scenario.faults.has(FaultKind::stop)) continue;
    simulation_.expect_in_some_run(
        fmt::format("no clean stop has met a request to `{}`, so its `drains` was not tested; use "
                    "more seeds, or `--faults deploys`",
                    node.section->name),
        [this, section = node.section] {
          return std::ranges::any_of(tested_, [&](ProcessId each) {
            return facts_.processes.nodes[each].section == section;
          });
        });
  }
  simulation_.at_end("dropped requests", [this] {
    for (const auto& [connection, drop] : drops_) {
      if (drop.caller && drop.needs_reply) report(drop, {});
    }
    return std::string();
  });
}

void DroppedRequests::accepted(const StreamEnd& end) {
  const auto& nodes = facts_.processes.nodes;
  if (end.process < nodes.size() && nodes[end.process].section->drains)
    served_[end.connection].node = end.process;
}

DroppedRequests::Served* DroppedRequests::find(const StreamEnd& end) {
  const auto found = served_.find(end.connection);
  return end.role != Role::server || found == served_.end() ? nullptr : &found->second;
}

std::vector<sim::traffic::Message> DroppedRequests::decode(Served& served, Role from,
                                                           std::span<const std::byte> data) {
  std::uint64_t& offset = served.offsets.at(std::to_underlying(from));
  std::vector<sim::traffic::Message> messages;
  served.decoder->decode({from, std::exchange(offset, offset + data.size()), as_text(data)},
                         messages);
  return messages;
}

void DroppedRequests::read(const StreamEnd& end, std::span<const std::byte> data) {
  constexpr std::string_view tls_handshake = "\x16\x03";
  if (data.empty()) return caller_noticed(end);
  Served* const served = find(end);
  if (served == nullptr) return;
  if (served->offsets[0] == 0 && as_text(data).starts_with(tls_handshake)) {
    served_.erase(end.connection);
    if (!with_tls_.insert(end.process).second) return;
    return simulation_.expect_in_some_run(
        fmt::format("`drains` cannot see the requests to {} within TLS; test it without TLS",
                    world_.process_name(end.process)),
        [] { return false; });
  }
  for (const sim::traffic::Message& message : decode(*served, Role::client, data)) {
    served->is_decoded |= message.exchange != 0;
    if (served->is_decoded) served->unanswered.erase(0);
    if (message.is_error) served->unanswered.erase(message.exchange);  // canceled by the caller
    if (served->is_decoded && (!message.needs_reply || !message.is_complete ||
                               served->answered_early.erase(message.exchange) > 0))
      continue;
    served->unanswered[message.exchange] = {
        world_.now(),
        message.text.empty() ? "a request" : "`" + sim::cut_line(message.text, 120) + "`"};
  }
}

void DroppedRequests::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  constexpr std::array<std::string_view, 2> lengths{"content-length:", "transfer-encoding:"};
  Served* const served = find(end);
  if (served == nullptr) return;
  if (const std::string_view text = as_text(data); text.starts_with("HTTP/1."))
    served->ends_with_close = !detail::mentions_any(text.substr(0, text.find("\r\n\r\n")), lengths);
  for (const sim::traffic::Message& message : decode(*served, Role::server, data)) {
    if (served->is_decoded && !message.is_complete && !served->ends_with_close) continue;
    const auto request = served->unanswered.extract(message.exchange);
    if (!request) {
      served->answered_early.insert(message.exchange);
    } else if (stop_after(end.process, request.mapped()) != nullptr) {
      simulation_.evaluated(invariant_of(end.process), 1, 1);
      tested_.insert(end.process);
    }
  }
}

// An upgrade kills a node that is late, without regard to its `stop_timeout`.
const BegunFault* DroppedRequests::stop_after(ProcessId node, const Request& request) const {
  for (const BegunFault& each : simulation_.facts().faults) {
    if (each.process != node || each.from < request.read_at || world_.now() > each.until) continue;
    if (each.kind == FaultKind::stop ||
        (each.kind == FaultKind::upgrade && world_.now() < each.until))
      return &each;
  }
  return nullptr;
}

void DroppedRequests::stream_failed(const StreamEnd& end, const std::error_code& /*error*/) {
  caller_noticed(end);
  served_.erase(end.connection);
}

void DroppedRequests::closed(const StreamEnd& end) {
  if (const Served* const served = find(end)) judge_unanswered(end.connection, *served);
  served_.erase(end.connection);
}

void DroppedRequests::judge_unanswered(ConnectionId connection, const Served& served) {
  for (const BegunFault& each : simulation_.facts().faults) {
    if (each.watched != nullptr && each.watched->hung_up == connection) return;
  }
  for (const auto& [exchange, request] : served.unanswered) {
    const BegunFault* const stop = stop_after(served.node, request);
    if (stop == nullptr ||
        facts_.excuses.is_held_up(world_.process_host(served.node), request.read_at, stop))
      continue;
    drops_.try_emplace(
        connection, served.node, world_.now(),
        fmt::format("it read {} at {} s, and did not answer it when it was stopped", request.text,
                    format_seconds(request.read_at.time_since_epoch())),
        served.is_decoded);
  }
}

void DroppedRequests::caller_noticed(const StreamEnd& end) {
  if (end.role != Role::client) return;
  // The node may have ended its direction, and not closed the socket yet.
  if (const auto served = served_.extract(end.connection))
    judge_unanswered(end.connection, served.mapped());
  const auto drop = drops_.find(end.connection);
  if (drop != drops_.end() && drop->second.node != end.process) drop->second.caller = end.process;
}

void DroppedRequests::program_exited(ProcessId process, int code) {
  const bool has_failed = code != 0 && facts_.requests.of(process) != nullptr;
  std::erase_if(drops_, [&](const auto& entry) {
    const Drop& drop = entry.second;
    if (drop.caller != process) return false;
    if (has_failed) {
      report(drop, fmt::format("; {} then exited with {}", world_.process_name(process),
                               facts_.states.of(process).describe_exit()));
    } else if (drop.needs_reply) {
      report(drop, {});
    }
    return true;
  });
}

void DroppedRequests::report(const Drop& drop, std::string_view consequence) {
  const std::string invariant = invariant_of(drop.node);
  simulation_.evaluated(invariant, 1, 1);
  tested_.insert(drop.node);
  simulation_.facts().subjects[invariant] = drop.node;
  simulation_.violated_since(drop.at, invariant, drop.text + std::string(consequence));
}

}  // namespace piccolo::programs
