#include "client_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {

ClientAdvice::ClientAdvice(sim::Simulation& simulation, const HealthFacts& facts)
    : simulation_(simulation), world_(simulation.world()), facts_(facts) {
  world_.add_observer(*this);
  simulation.hint([this] { return about_localhost(); });
  // A suite that skips its cases without a server fails no seed.
  simulation.remark([this] { return world_.failure() ? "" : about_localhost(); });
  simulation.at_end("links between hosts", [this] {
    warn_without_links();
    return std::string();
  });
}

const RunProcesses::Client* ClientAdvice::client_of(ProcessId process) const {
  const std::vector<RunProcesses::Client>& clients = facts_.processes.clients;
  const auto found = std::ranges::find(clients, process, &RunProcesses::Client::run);
  return found == clients.end() || found->keys == nullptr ? nullptr : &*found;
}

void ClientAdvice::listening(ProcessId process, const Endpoint& local) {
  listeners_.emplace(world_.process_host(process), local.port);
}

void ClientAdvice::connect_failed(ProcessId process, const Endpoint& remote,
                                  const std::error_code& error) {
  constexpr std::size_t ports_max = 100;
  const Address address = remote.address.canonical();
  if (error != std::errc::connection_refused || refused_.size() == ports_max ||
      (!address.is_loopback() && !address.is_unspecified()))
    return;
  if (const RunProcesses::Client* const client = client_of(process))
    refused_.try_emplace({world_.process_host(process), remote.port}, client);
}

// Many suites try a closed port on purpose. So this needs a node that listens on the same port, or
// a client that has reached nobody at all.
std::string ClientAdvice::about_localhost() const {
  std::string guess;
  for (const auto& [place, client] : refused_) {
    if (listeners_.contains(place)) continue;
    const std::uint16_t port = place.second;
    const auto advice = [port, &section = client->section, this](HostAndPort server) {
      return fmt::format(
          "{0} was refused on localhost:{1}, because its server is on another host; to lead that "
          "port to a node, add `localhost = {{ {1} = \"{2}:{3}\" }}` to [client.{0}]",
          section, port, world_.host_name(server.first), server.second);
    };
    for (const HostAndPort& server : listeners_) {
      const auto is_there = [&](const RunProcesses::Node& node) {
        return world_.process_host(node.run) == server.first;
      };
      if (server.first == place.first || std::ranges::none_of(facts_.processes.nodes, is_there))
        continue;
      if (server.second == port) return advice(server);
      if (guess.empty() && !facts_.traffic.of(client->run).has_reached_peer) guess = advice(server);
    }
  }
  return guess;
}

bool ClientAdvice::tolerates_crash(ProcessId process, std::string_view what) {
  const RunProcesses::Client* const client = client_of(process);
  const bool is_uncaught = what.contains("(SIGABRT)") &&
                           (what.contains("std::terminate") || what.contains("__cxa_throw") ||
                            facts_.states.of(process).last_line.starts_with("what():"));
  if (client == nullptr || !is_uncaught) return false;
  simulation_.hint([this, client] {
    if (!world_.failure() || world_.failure()->rule != "crash") return std::string();
    return fmt::format(
        "an uncaught exception has aborted it; if the test may end that way, as after a lost "
        "connection, add `may_abort = true` to [client.{}]{}",
        client->section,
        client->must_succeed ? ", and the exception's message to its `outages`" : "");
  });
  return false;
}

void ClientAdvice::warn_without_links() {
  const sim::Scenario& scenario = simulation_.scenario();
  const auto is_link = [](const auto& use) { return use.first.caller != use.first.server; };
  const auto is_suite = [](const RunProcesses::Client& each) {
    return each.must_succeed && is_test_suite(*each.keys);
  };
  const bool wants_network_faults =
      !scenario.listed &&
      (scenario.faults.has(FaultKind::partition) || scenario.faults.has(FaultKind::hup) ||
       scenario.faults.has(FaultKind::delay));
  if (!wants_network_faults || std::ranges::any_of(facts_.connections.uses(), is_link) ||
      (!has_connection_ && std::ranges::none_of(facts_.processes.clients, is_suite)))
    return;
  simulation_.facts().warn(
      {.text = "no network fault could hit a link, because no program talked to another host; run "
               "the server as a node, give the client a host of its own by removing `on`, and use "
               "the key `localhost` if it has a constant address",
       .only_if_always = true});
}

}  // namespace piccolo::programs
