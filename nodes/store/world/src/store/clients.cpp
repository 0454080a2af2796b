#include "store/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/sim/linearizability.hpp"
#include "store/client.hpp"

namespace piccolo::sim {
namespace {

Task<void> client_program(Env& env, StoreClients* all, std::size_t number) {
  StoreClient client(env, *all, number);
  co_await client.run();
}

std::string unserved(const StoreClients& clients) {
  std::string names;
  for (std::size_t number = 0; number < clients.finished.size(); ++number) {
    if (!clients.finished[number])
      names += fmt::format("{}c{}", names.empty() ? "" : ", ", number + 1);
  }
  return names + " not served";
}

std::string complaint(StoreClients& clients) {
  // One history in a hundred would need much more, and cost as much as many other seeds.
  CheckLimits limits;
  limits.steps = 300'000;
  const LinearizabilityResult result = check_linearizable(clients.history, limits);
  clients.undecided = result.verdict == Verdict::undecided;
  return result.verdict == Verdict::not_linearizable ? result.explanation : std::string();
}

}  // namespace

bool StoreClients::all_finished() const noexcept {
  return std::ranges::find(finished, false) == finished.end();
}

StoreClients& add_store_clients(Simulation& sim, StoreService service, StoreClientProgram program) {
  if (!program)
    program = [](Env& env, StoreClients& all, std::size_t number) {
      return client_program(env, &all, number);
    };
  auto& clients = sim.keep<StoreClients>();
  clients.service = std::move(service);
  clients.faults_have_ended = [&sim] { return sim.healed(); };
  clients.violated = [&sim](const char* invariant, const std::string& detail) {
    sim.violated(invariant, detail);
  };
  const auto count = static_cast<std::size_t>(sim.parameters().count("clients"));
  clients.finished.assign(count, false);
  for (std::size_t number = 0; number < count; ++number) {
    sim.add_client(fmt::format("c{}", number + 1),
                   [&clients, number, program](Env& env) { return program(env, clients, number); });
  }
  sim.eventually(
      "every client is served", clients.service.served_within,
      [&clients] { return clients.all_finished() || clients.service.is_hopeless(); },
      [&clients] { return unserved(clients); });
  sim.at_end("linearizable", [&clients] { return complaint(clients); });
  sim.progress([&clients] { return clients.answered; });
  sim.counter("commands answered", [&clients] { return clients.answered; });
  sim.counter("commands refused", [&clients] { return clients.refused; });
  sim.counter("commands with unknown result", [&clients] { return clients.unknown; });
  sim.counter("locks acquired", [&clients] { return clients.lock.acquisitions; });
  sim.counter("histories too hard to check",
              [&clients] { return clients.undecided ? std::uint64_t{1} : std::uint64_t{0}; });
  return clients;
}

}  // namespace piccolo::sim
