// The C++ worlds whose repro files are among the samples. Do not change what their nodes do, or
// the samples would describe other runs.
//
// * `bank` counts deposits. Its bug: it remembers the last number for each connection, so a retry
//   on a new connection counts twice.
// * `fragile` has a node that cannot start a second time.

#include <piccolo/piccolo.hpp>
#include <piccolo/testing.hpp>

using namespace piccolo;
using namespace std::chrono_literals;

struct Books {
  std::uint64_t asked = 1, balance = 0;
};

Task<void> serve(Stream stream, Books& books) {
  std::uint64_t last = 0, number = 0;
  const auto bytes = std::as_writable_bytes(std::span(&number, 1));
  for (;;) {
    auto done = co_await read_exactly(stream, bytes);
    if (!done) co_return;
    if (number > last) ++books.balance;
    last = number;
    done = co_await write_all(stream, bytes);
  }
}

Task<void> bank(Env& env, Books& books) {
  Scope connections(env.executor);
  for (bool goes_on = true; goes_on;) {
    auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), 7000));
    while (listener) {
      auto stream = co_await listener->accept();
      if (!stream) break;
      connections.spawn(serve(std::move(*stream), books));
    }
    const auto slept = co_await env.clock.sleep_for(100ms);
    goes_on = slept.has_value();
  }
  co_await connections.join();
}

Task<void> customer(Env& env, Endpoint to, Duration patience, Books& books) {
  for (;;) {
    auto done = co_await env.clock.sleep_for(50ms);
    if (!done) co_return;
    auto stream = co_await with_timeout(env.clock, patience, env.network.connect(to));
    while (stream && done) {
      std::uint64_t number = books.asked;
      const auto bytes = std::as_writable_bytes(std::span(&number, 1));
      done = co_await write_all(*stream, bytes);
      if (done) done = co_await with_timeout(env.clock, patience, read_exactly(*stream, bytes));
      if (!done) break;
      ++books.asked;
      done = co_await env.clock.sleep_for(50ms);
    }
  }
}

void build_bank(sim::Simulation& sim) {
  auto& books = sim.keep<Books>();
  sim.options().resolve_latency = 1ms;
  const HostId host = sim.add_host("bank");
  sim.add_node(host, "bank", [&books](Env& env) { return bank(env, books); });
  const Endpoint to(sim.world().host_address(host), 7000);
  const Duration patience = sim.parameters().time("patience");
  sim.add_client("c1", [=, &books](Env& env) { return customer(env, to, patience, books); });
  sim.always(
      "no deposit counts twice", [&books] { return books.balance <= books.asked; },
      [&books] { return std::to_string(books.balance); });
  sim.eventually("a deposit", 60s, [&sim, &books, host] {
    return sim.healed() && sim.is_healthy(host) && books.balance > 0;
  });
  sim.healthy_subset(1);
}

Task<void> count_start(Env& env, int& starts) {
  ++starts;
  co_await env.clock.sleep_for(1h);
}

void build_fragile(sim::Simulation& sim) {
  int& starts = sim.keep<int>(0);
  sim.add_node(sim.add_host("n1"), "n1", [&starts](Env& env) { return count_start(env, starts); });
  sim.never("a second start", [&starts] { return starts > 1; });
}

int main(int argc, char** argv) {
  sim::WorldDescription bank;
  bank.name = "bank";
  bank.parameters = {sim::Parameter::count("banks", "Unused, but repro files set it", 1, 1, 1),
                     sim::Parameter::time("patience", "The client's timeout", 1s, 10ms, 5s)};
  bank.duration = 10s;
  bank.faults = *FaultSet::parse("all,-clock-step");
  bank.storage = false;
  bank.build = &build_bank;

  sim::WorldDescription fragile;
  fragile.name = "fragile";
  fragile.parameters = {sim::Parameter::count("chance", "Unused, but repro files set it", 0, 0, 0)};
  fragile.duration = 2s;
  fragile.build = &build_fragile;

  sim::Application program;
  program.name = "world";
  program.worlds = {bank, fragile};
  return sim::run(argc, argv, program);
}
