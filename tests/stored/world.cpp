// What a world uses: Simulation, parameters, observers, histories, and sim::run.
// A bank counts deposits. Its bug: it remembers the last number per connection, so a retry counts
// twice.
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/sim/linearizability.hpp"
#include "piccolo/sim/models.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"

using namespace piccolo;
using namespace std::chrono_literals;
using Register = sim::RegisterModel<>;

struct Books : Observer {
  std::uint64_t asked = 1, balance = 0, connections = 0;
  sim::History<Register> history;
  void accepted(const StreamEnd& end) override { connections += end.role == Role::server; }
  void process_started(ProcessId) override {}
  void process_ended(ProcessId, bool) override {}
  void wrote(const StreamEnd&, std::span<const std::byte>) override {}
  void logged(ProcessId, LogLevel, std::string_view) override {}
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
      const auto id = books.history.call("c1", Register::write(1), env.clock.now());
      done = co_await write_all(*stream, bytes);
      if (done) done = co_await with_timeout(env.clock, patience, read_exactly(*stream, bytes));
      if (!done) break;
      books.history.returned(id, Register::done(), env.clock.now());
      ++books.asked;
      done = co_await env.clock.sleep_for(50ms);
    }
  }
}

void build(sim::Simulation& sim) {
  auto& books = sim.keep<Books>();
  if (sim.parameters().count("banks") != 1) sim.refuse("there is one bank; use --banks 1");
  sim.options().resolve_latency = 1ms;
  const HostId host = sim.add_host("bank");
  const ProcessId process =
      sim.add_node(host, "bank", [&books](Env& env) { return bank(env, books); });
  const Endpoint to(sim.world().host_address(host), 7000);
  const Duration patience = sim.parameters().time("patience");
  sim.add_client("c1", [=, &books](Env& env) { return customer(env, to, patience, books); });
  sim.world().add_observer(books);
  sim.always(
      "no deposit counts twice", [&books] { return books.balance <= books.asked; },
      [&books] { return std::to_string(books.balance); });
  sim.never("nothing is asked", [&books] { return books.asked == 0; });
  sim.eventually("a deposit", 60s, [&sim, &books, host] {
    return sim.healed() && sim.in_core(host) && books.balance > 0;
  });
  sim.sometimes("a second connection", [&books] { return books.connections > 1; });
  sim.at_end("linearizable", [&books] {
    const sim::LinearizabilityResult result =
        sim::check_linearizable(books.history, sim::CheckLimits{});
    return result.verdict == sim::Verdict::linearizable ? std::string() : result.explanation;
  });
  sim.limit_sockets(process, 1000);
  sim.core_of(1);
  sim.at_heal([&sim, process] {
    if (sim.is_logging()) sim.note(format_duration(sim.paused(process, TimePoint())));
    if (sim.duration() < 0s && sim.hosts_are_named() && sim.links().empty())
      sim.violated("time", "runs backwards");
  });
  sim.set_stop_patience(sim.random().stream("patience").between(1s, 2s));
  sim.counter("deposits", [&books] { return books.balance; });
}

[[maybe_unused]] const auto other_models =
    std::tuple(sim::MapModel<>::put("k", 2), sim::MapModel<>::get("k"), sim::QueueModel<>::push(1),
               sim::QueueModel<>::pop(), Register::compare_and_swap(1, 2), Register::got(1));

int main(int argc, char** argv) {
  sim::WorldDescription world;
  world.name = "bank";
  world.about = "deposits with retries";
  world.parameters = {sim::Parameter::count("banks", "Banks", 1, 1, 2).drawn_from({1}),
                      sim::Parameter::time("patience", "Patience", 1s, 10ms, 5s)};
  world.duration = 10s;
  world.faults = *FaultSet::parse("all,-clock-step");
  world.storage = false;
  world.build = &build;
  if (argc == 1) return sim::run(argc, argv, world);
  sim::Application program;
  program.name = "world";
  program.about = "A bank with a bug.";
  program.version = "1";
  program.worlds = {world};
  return sim::run(argc, argv, program);
}
