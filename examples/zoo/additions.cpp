#include "additions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "rpc.hpp"

namespace piccolo::zoo {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration add_timeout = milliseconds(600);
constexpr Duration add_retry_pause = milliseconds(100);
constexpr Duration add_pause_min = milliseconds(20);
constexpr Duration add_pause_max = milliseconds(200);
constexpr Duration answered_within = seconds(10);

// Runs until there is an answer or it is canceled.
Task<Result<void>> add_one(Env& env, Additions* additions, std::size_t client,
                           std::uint64_t* number) {
  ++*number;
  for (;;) {
    const auto reply =
        co_await call(env, additions->server, add_timeout, Message(add, client, *number));
    if (reply) co_return Result<void>();
    const auto slept = co_await env.clock.sleep_for(add_retry_pause);
    if (!slept) co_return slept;
    env.probes.reached("an addition is attempted again");
    if (additions->renumbers) ++*number;
  }
}

Task<void> adding_client(Env& env, Additions* additions, std::size_t client) {
  Draws draws = env.random.stream("workload");
  std::uint64_t number = 0;
  for (;;) {
    ++additions->begun;
    const auto added = co_await add_one(env, additions, client, &number);
    if (!added) co_return;
    ++additions->answered;
    additions->last[client] = number;
    additions->served[client] = true;
    const auto slept = co_await env.clock.sleep_for(draws.between(add_pause_min, add_pause_max));
    if (!slept) co_return;
  }
}

}  // namespace

sim::Parameter clients_parameter() {
  return sim::Parameter::count("clients", "Clients that send requests", 3, 1, 16);
}

void add_clients(sim::Simulation& sim, Additions* additions) {
  const auto clients = static_cast<std::size_t>(sim.parameters().count("clients"));
  additions->last.assign(clients, 0);
  additions->served.assign(clients, false);
  for (std::size_t client = 0; client < clients; ++client) {
    sim.add_client(fmt::format("c{}", client + 1),
                   [additions, client](Env& env) { return adding_client(env, additions, client); });
  }
  sim.at_heal([additions] { additions->served.assign(additions->served.size(), false); });
  sim.eventually("every client is answered", answered_within,
                 [additions] { return std::ranges::count(additions->served, false) == 0; });
  sim.sometimes("an addition is attempted again");
  sim.progress([additions] { return additions->answered; });
  sim.counter("additions answered", [additions] { return additions->answered; });
}

}  // namespace piccolo::zoo
