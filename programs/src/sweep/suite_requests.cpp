#include "suite_requests.hpp"

#include <algorithm>
#include <utility>

#include "run/run_facts.hpp"

namespace piccolo::programs {

// With several suites, nothing says for which of them a node calls another.
SuiteRequests::SuiteRequests(sim::Simulation& simulation, const HealthFacts& facts,
                             Listener& listener)
    : simulation_(simulation), facts_(facts), listener_(listener) {
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (client.must_succeed && is_test_suite(*client.keys)) suites_[client.run] = client.run;
  }
  const std::optional<ProcessId> only =
      suites_.size() == 1 ? std::optional(suites_.begin()->first) : std::nullopt;
  for (const RunProcesses::Node& node : facts.processes.nodes) {
    servers_.insert(simulation.world().process_host(node.run));
    if (only) suites_[node.run] = *only;
  }
  simulation.world().add_observer(*this);
}

void SuiteRequests::connected(const StreamEnd& end) {
  const auto suite = suites_.find(end.process);
  const HostId own = simulation_.world().process_host(end.process);
  const HostId server = facts_.connections.host_at(end.remote.address).value_or(own);
  if (suite != suites_.end() && server != own && servers_.contains(server))
    streams_.try_emplace(end.connection, Stream{suite->second, {own, server}});
}

void SuiteRequests::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  const auto found = streams_.find(end.connection);
  if (found == streams_.end()) return;
  Stream& stream = found->second;
  std::uint64_t& written = stream.offsets->written.at(std::to_underlying(end.role));
  std::vector<sim::traffic::Message> messages;
  stream.decoder->decode({end.role, written, as_text(data)}, messages);
  if (end.role == Role::client &&
      (messages.size() != 1 || !messages.front().text.starts_with("password ")))
    listener_.wrote_bytes(stream.suite, as_text(data));
  end.role == Role::client ? caller_wrote(stream, end, data.size(), messages)
                           : server_wrote(stream, end);
  written += data.size();
}

// In a protocol that no decoder knows, all writes up to the next read are one request.
void SuiteRequests::caller_wrote(Stream& stream, const StreamEnd& end, std::size_t bytes,
                                 std::span<const sim::traffic::Message> messages) {
  const std::uint64_t offset = stream.offsets->written[0] + bytes;
  const auto named = std::ranges::find(messages, true, &sim::traffic::Message::needs_reply);
  const bool is_pipelined =
      !stream.is_in_message && named != messages.end() && named->exchange != stream.exchange;
  const bool was_waiting = std::exchange(stream.is_waiting, true);
  stream.is_in_message = messages.empty() || messages.back().end < offset;
  if (!messages.empty()) stream.exchange = messages.back().exchange;
  if (was_waiting && !is_pipelined) return;
  std::string text;
  for (const sim::traffic::Message& each : messages)
    text += text.empty() ? each.text : " " + each.text;
  const auto [caller, server] = stream.hosts;
  stream.unanswered.push_back({++requests_, offset});
  listener_.sends(stream.suite,
                  {requests_,
                   end.process,
                   stream.hosts,
                   end.connection,
                   stream.requests++,
                   simulation_.world().now(),
                   marks_of_request(stream.hosts, text, bytes),
                   !text.empty(),
                   simulation_.facts().steps_on_link(Role::client, caller, server) + 1,
                   0,
                   {},
                   was_waiting},
                  {end, stream.offsets});
}

void SuiteRequests::server_wrote(Stream& stream, const StreamEnd& end) {
  const auto [caller, server] = stream.hosts;
  const std::uint64_t reply = simulation_.facts().steps_on_link(Role::server, server, caller) + 1;
  while (!stream.unanswered.empty() && stream.unanswered.front().end <= stream.offsets->read[0]) {
    listener_.replies(stream.suite, stream.unanswered.front().id, reply, {end, stream.offsets});
    stream.unanswered.pop_front();
  }
}

void SuiteRequests::read(const StreamEnd& end, std::span<const std::byte> data) {
  const auto found = streams_.find(end.connection);
  if (found == streams_.end()) return;
  found->second.offsets->read.at(end.role == Role::client ? 1 : 0) += data.size();
  if (end.role == Role::client) found->second.is_waiting = false;
}

void SuiteRequests::closed(const StreamEnd& end) {
  if (!facts_.connections.open().contains(end.connection)) streams_.erase(end.connection);
}

}  // namespace piccolo::programs
