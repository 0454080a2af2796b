// The C++ names that are new in bbf188f, in a program that says `using namespace`.
#include <iostream>
#include <piccolo/net_real/real_world.hpp>
#include <piccolo/programs/checks.hpp>
#include <piccolo/sim.hpp>
#include <piccolo/sim/repro_test.hpp>
#include <piccolo/sim/transactions.hpp>

using namespace piccolo;
using namespace piccolo::sim;
using namespace std::chrono_literals;

// A program's own names. No later release may make one of them ambiguous through these headers.
int Peer, Channel, Connection, Session, Server, Client, Request, Reply, Response, Message, Rpc,
    Codec, Retry, Backoff, Event, Signal, Mutex, Semaphore, Gate, Worker, Workers, Workload,
    Metrics, Counter, Http, Tls, Socket, Context, Shield, Grace, Container, Image, Bundle,
    Transaction, Config, Options, offload, shield, retry, serve, call, all, timeout, workload;
int own_names() {
  return Peer + Channel + Connection + Session + Server + Client + Request + Reply + Response +
         Message + Rpc + Codec + Retry + Backoff + Event + Signal + Mutex + Semaphore + Gate +
         Worker + Workers + Workload + Metrics + Counter + Http + Tls + Socket + Context + Shield +
         Grace + Container + Image + Bundle + Transaction + Config + Options + offload + shield +
         retry + serve + call + all + timeout + workload;
}

posix::Executable shell(std::string script) {
  posix::Executable program;
  program.path = "/bin/sh";
  program.arguments = {"-c", std::move(script)};
  program.limits.memory = 1 << 28;
  program.limits.disk_size = 1 << 20;
  program.limits.processes = 10;
  program.stop_signal = 9;
  program.lock_delay_max = 1ms;
  program.request_ended = [](int) {};
  return program;
}

Task<void> idle(Env& env) { co_await env.clock.sleep_for(1h); }

void build_with(Simulation& simulation, const std::string& has) {
  const HostId host = simulation.add_host("db");
  simulation.world().fix_address(host, Address::v4(10, 9, 8, 7));
  simulation.world().allow_recreation(host, {"kept"});
  simulation.world().make_stateless(simulation.add_node(host, "db", &idle));
  simulation.add_client_on(host, "local", &idle);
  simulation.add_client(
      "writer", programs::checked(simulation,
                                  shell("echo @acked values 1 > $PICCOLO_CHECKS; exec sleep 100")));
  programs::add_final(simulation, shell("echo @has values " + has), 10s);
  simulation.expect_in_some_run("only a warning", [] { return false; });
  simulation.always("set up", [&simulation, host] {
    return !simulation.is_setting_up() && simulation.world().has_fixed_address(host) &&
           simulation.world().allows_recreation(host);
  });
}

void only_compiled(Simulation& simulation, const WorldDescription& description) {
  simulation.violated_since(TimePoint(), "name", "detail");
  simulation.name_value("name", "value");
  simulation.timed_out("name", "detail");
  simulation.evaluated("name", 2, 1);
  simulation.warn_with_seed("text");
  World& world = simulation.world();
  world.inject(Hup::InsideMessage{.from = 0, .to = 1, .how = {}, .pick = 1}).heal();
  world.inject(NewDisk::Recreate{.host = 0}).heal();
  world.inject(FullDisk{.host = 0, .free_pages = 3}).heal();
  using Executable = posix::Executable;
  Executable::Container container{.root = "/root", .hostname = "box", .read_only = true};
  container.mounts.push_back({.kind = Executable::Container::Mount::Kind::bind,
                              .source = "/a",
                              .target = "/b",
                              .read_only = true,
                              .permissions = 0444});
  Executable program;
  program.container = std::make_shared<const Executable::Container>(container);
  program.user = "7:7";
  program.role = Executable::Role::main_init;
  std::cout << test_repro(description, Scenario(description)) << isolation_names[0]
            << static_cast<int>(FaultKind::preempt);
}

bool finds_write_skew() {
  using Step = ListTransaction::Step;
  const auto transaction = [](const char* name, const char* reads, const char* appends) {
    return ListTransaction{.name = name,
                           .steps = {{.kind = Step::Kind::read, .key = reads},
                                     {.kind = Step::Kind::append, .key = appends, .value = "1"}},
                           .outcome = ListTransaction::Outcome::committed,
                           .began = 1,
                           .ended = 2};
  };
  const std::vector history{transaction("a", "x", "y"), transaction("b", "y", "x")};
  const std::optional<Anomaly> anomaly = find_anomaly(history, Isolation::serializable);
  return anomaly && anomaly->name == "G2" && anomaly->transactions.size() == 2 &&
         !find_anomaly(history, Isolation::snapshot);
}

Task<void> real_sleep(Env& env, bool& has_slept) {
  const auto slept = co_await env.clock.sleep_for(1ms);
  has_slept = slept.has_value();
}

int main() {
  const std::vector<std::string> options{"--faults", "none", "--duration", "1s", "--jobs", "1"};
  const CheckResult good =
      check([](Simulation& simulation) { build_with(simulation, "1"); }, 1, options);
  const CheckResult bad =
      check([](Simulation& simulation) { build_with(simulation, "2"); }, 1, options);
  std::cout << good << bad;
  bool has_slept = false;
  RealWorld world{RealOptions()};
  world.start(0, [&](Env& env) { return real_sleep(env, has_slept); });
  world.run();
  return bad.exit_code() == 1 && good && finds_write_skew() && has_slept ? 0 : 1;
}
