// A campaign of a C++ world that passes says so if its checks are blind, and only then.

#include <unistd.h>

#include <array>
#include <cstdio>

#include "catch.hpp"
#include "piccolo/testing.hpp"

namespace piccolo::campaign_test::controls {

using namespace std::chrono_literals;

enum class Mistake : std::uint8_t {
  none,
  ignores_replies,
  asks_for_old_work,
  wrong_port,
  wrong_host,
  server_asserts,  // not a mistake, but then no check gets to notice the loss
};

struct Seen {
  std::uint64_t last = 0;
  std::uint64_t at_heal = 0;
  bool has_fallen = false;
};

// Gives each connection the next number, which is the size of a file.
Task<void> serve(Env& env, Mistake mistake, Seen& seen) {
  auto file = co_await env.storage.open("count", OpenMode::create);
  auto listener = env.network.listen(7000);
  while (file && listener) {
    auto stream = co_await listener->accept();
    const auto size = co_await file->size();
    if (!stream || !size) co_return;
    if (mistake == Mistake::server_asserts && *size < seen.last) {
      static_cast<void>(std::fputs("the file has shrunk\n", stderr));
      _exit(1);
    }
    const std::byte one{1};
    const auto written = co_await file->write_at(*size, std::span(&one, 1));
    if (written) co_await stream->write_line(std::to_string(*size + 1));
  }
}

Task<Result<std::string>> ask(Env& env, Mistake mistake) {
  const char* const host = mistake == Mistake::wrong_host ? "nowhere" : "db";
  const std::uint16_t port = mistake == Mistake::wrong_port ? 7001 : 7000;
  auto stream = co_await env.network.connect(host, port);
  if (!stream) co_return failure(stream.error());
  co_return co_await stream->read_line();
}

Task<void> keep_asking(Env& env, Mistake mistake, Seen& seen) {
  for (Result<void> slept; slept;) {
    const auto reply = co_await with_timeout(env.clock, 2s, ask(env, mistake));
    if (reply) {
      const std::uint64_t number = std::stoull(*reply);
      seen.has_fallen |= number <= seen.last && mistake != Mistake::ignores_replies;
      seen.last = mistake == Mistake::ignores_replies ? seen.last + 1 : number;
    }
    slept = co_await env.clock.sleep_for(100ms);
  }
}

sim::WorldDescription counter_world(Mistake mistake, bool has_storage = true) {
  sim::WorldDescription world{"counter", "", {}, nullptr};
  world.build = [mistake](sim::Simulation& sim) {
    auto& seen = sim.keep<Seen>();
    sim.options().link = LatencyModel{LatencyModel::Shape::constant, 1ms, Duration(0)};
    sim.add_node(sim.add_host("db"), "db",
                 [mistake, &seen](Env& env) { return serve(env, mistake, seen); });
    sim.add_client("c", [mistake, &seen](Env& env) { return keep_asking(env, mistake, seen); });
    sim.never("a number falls", [&seen] { return seen.has_fallen; });
    if (mistake == Mistake::wrong_port || mistake == Mistake::wrong_host) return;
    if (mistake != Mistake::asks_for_old_work) sim.at_heal([&seen] { seen.at_heal = seen.last; });
    sim.eventually("counts", 30s, [&seen] { return seen.last > seen.at_heal; });
  };
  world.duration = 8s;
  world.storage = has_storage;
  world.faults = FaultSet::parse("kill").value();
  return world;
}

// All of these campaigns must pass, even with `--strict`.
std::string report_of(const sim::WorldDescription& world, int seeds = 10,
                      std::vector<std::string> options = {}) {
  options.insert(options.end(), {"--strict", "--jobs", "1"});
  const sim::CheckResult result = sim::check(world, seeds, options);
  INFO(result.report());
  CHECK(result.exit_code() == 0);
  return result.report();
}

constexpr std::string_view no_loss_noticed =
    "warning: no check failed in 10 control runs in which all nodes lost their data; ";
constexpr std::string_view loss_noticed = "during the faults; it fails if the data is destroyed\n";

TEST_CASE("controls: a sound world gets no warning, and its check is seen to fail") {
  const std::string report = report_of(counter_world(Mistake::none));
  CHECK(report.contains(loss_noticed));
  CHECK(report.contains("check `counts`: evaluated 10 times, 0 during the faults\n"));
  CHECK(report.contains("all 10 seeds passed"));
  CHECK_FALSE(report.contains("warning"));
}

TEST_CASE("controls: a world that does not notice lost data gets a warning with a replay") {
  const std::string report = report_of(counter_world(Mistake::ignores_replies));
  CHECK(report.contains(no_loss_noticed));
  CHECK(report.contains(" replay 1 --control data-loss --faults kill\n"));
  CHECK_FALSE(report.contains(loss_noticed));
}

TEST_CASE("controls: data is only destroyed with `storage`, ten seeds and worker processes") {
  const auto world = counter_world(Mistake::ignores_replies);
  CHECK_FALSE(report_of(world, 9).contains("control"));
  CHECK_FALSE(report_of(world, 10, {"--no-fork"}).contains("control"));
  CHECK_FALSE(report_of(counter_world(Mistake::ignores_replies, false)).contains("control"));
}

TEST_CASE("controls: a crash in a control run proves nothing, and prints nothing") {
  const std::string report = report_of(counter_world(Mistake::server_asserts));
  CHECK_FALSE(report.contains(loss_noticed));
  CHECK_FALSE(report.contains("warning"));
  CHECK_FALSE(report.contains("shrunk"));
}

TEST_CASE("controls: an assertion that fails in a control run does not reach the test") {
  sim::WorldDescription world = counter_world(Mistake::none);
  world.build = [build = world.build](sim::Simulation& sim) {
    build(sim);
    sim.at_heal([&sim] { CHECK(sim.world().running(0)); });
  };
  CHECK_FALSE(report_of(world).contains("warning"));
}

TEST_CASE("controls: a condition that old work meets gets a warning, unless another one fails") {
  sim::WorldDescription world = counter_world(Mistake::asks_for_old_work, false);
  const std::string report = report_of(world, 2);
  CHECK(report.contains("warning: `counts` is met even if all nodes stay down; ask for new work"));
  CHECK(report.contains(" replay 1 --control nodes-down --faults kill\n"));
  world.build = [build = world.build](sim::Simulation& sim) {
    build(sim);
    sim.eventually("runs", 1s, [&sim] { return sim.world().running(0); });
  };
  CHECK_FALSE(report_of(world, 2).contains("stay down"));
}

TEST_CASE("controls: a world that restarts its own nodes gets no warning about them") {
  sim::WorldDescription world = counter_world(Mistake::none);
  world.build = [build = world.build](sim::Simulation& sim) {
    build(sim);
    sim.at_heal([&sim] { sim.world().start(0); });
  };
  CHECK_FALSE(report_of(world).contains("stay down"));
}

TEST_CASE("coroutine clients that never connect cause a warning, which changes no exit code") {
  for (const Mistake mistake : {Mistake::wrong_port, Mistake::wrong_host}) {
    CHECK(report_of(counter_world(mistake), 3)
              .contains("warning: the clients got nowhere: no connection succeeded"));
  }
}

Task<void> gossip(Env& env) {
  auto socket = env.network.bind_datagram(9000);
  const auto peers = co_await env.network.resolve("db", 9000);
  std::array<std::byte, 8> buffer{};
  if (!socket || !peers) co_return;
  const std::string greeting = "hello";
  co_await socket->send_to(greeting, peers->front());
  co_await socket->receive_from(buffer);
  co_await env.clock.sleep_for(1h);
}

TEST_CASE("datagrams between nodes do not count as a connection of a client") {
  sim::WorldDescription world{"gossip", "", {}, nullptr};
  world.build = [](sim::Simulation& sim) {
    for (const char* name : {"db", "peer"}) sim.add_node(sim.add_host(name), name, &gossip);
    sim.add_client("c", [&seen = sim.keep<Seen>()](Env& env) {
      return keep_asking(env, Mistake::wrong_port, seen);
    });
  };
  CHECK(report_of(world, 3, {"--faults", "none"}).contains("no connection succeeded"));
}

TEST_CASE("with --strict, only the kinds of faults that the user has chosen need an effect") {
  sim::WorldDescription world{"idle", "", {}, nullptr};
  world.build = [](sim::Simulation& sim) {
    sim.add_node(sim.add_host("n"), "n", [](Env& env) -> Task<void> {
      const auto listener = env.network.listen(7000);
      co_await env.clock.sleep_for(1h);
    });
  };
  CHECK_FALSE(report_of(world).contains("had no effect"));
  CHECK(sim::check(world, 10, {"--strict", "--faults", "all"}).exit_code() == 6);
  CHECK(sim::check(world, 10, {"--strict", "--scenario", "the-works"}).exit_code() == 6);
  world.faults = FaultSet::parse("kill,hup").value();
  CHECK(report_of(world).contains("warning: hup had no effect"));
  CHECK(sim::check(world, 10, {"--strict", "--faults", "kill,hup"}).exit_code() == 6);
}

TEST_CASE("a limit that a program never reaches only causes a warning with --verbose") {
  sim::WorldDescription world{"idle", "", {}, nullptr};
  world.build = [](sim::Simulation& sim) {
    sim.add_node(sim.add_host("n"), "n",
                 [](Env& env) -> Task<void> { co_await env.clock.sleep_for(1h); });
  };
  world.faults = FaultSet::parse("no-descriptors").value();
  const std::string warning = "no-descriptors had no effect";
  CHECK_FALSE(report_of(world).contains(warning));
  CHECK(report_of(world, 10, {"--verbose"}).contains(warning));
  CHECK(sim::check(world, 10, {"--faults", "no-descriptors"}).report().contains(warning));
}

}  // namespace piccolo::campaign_test::controls
