// A client library against its real server. `PROGRAM real` makes 20 round trips to 127.0.0.1:7000.
// Other commands are those of a world, in which `sh server.sh` starts the server.

#include "client.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;

struct Trips {
  Report report() {
    return [this](bool is_right) { ++(is_right ? right : wrong); };
  }
  int right = 0;
  int wrong = 0;
};

Task<void> make_trips(Env& env, Trips& trips) {
  Scope scope(env.executor);
  const Report report = [&](bool is_right) {
    trips.report()(is_right);
    if (trips.right + trips.wrong == 20) scope.cancel();
  };
  scope.spawn(run_client(env, HostPort("127.0.0.1", 7000), report));
  co_await scope.join();
}

void build(sim::Simulation& sim) {
  posix::Executable server;
  server.path = "/bin/sh";
  server.arguments = {"server.sh"};
  server.restarts_after = 1s;
  sim.add_node(sim.add_host("server"), "server", posix::executable(server));
  auto& trips = sim.keep<Trips>();
  sim.add_node(sim.add_host("app"), "app",
               [&](Env& env) { return run_client(env, HostPort("server", 7000), trips.report()); });
  sim.never("a wrong reply", [&] { return trips.wrong > 0; });
  sim.at_heal([&] { trips.right = 0; });
  sim.eventually("round trips", 300s, [&] { return trips.right > 2; });
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2 || std::string_view(argv[1]) != "real") return sim::run(argc, argv, &build);
  Trips trips;
  RealWorld world{RealOptions()};
  world.start(0, [&trips](Env& env) { return make_trips(env, trips); });
  world.run();
  return trips.right >= 20 && trips.wrong == 0 ? 0 : 1;
}
