// An echo server of Asio in a node, or with `--executable 1` on the simulated kernel.

#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include "echo.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim.hpp"

namespace piccolo::bench {
namespace {

using namespace std::chrono_literals;

asio::awaitable<void> listen_on(asio::io_context& io) {
  asio::ip::tcp::acceptor acceptor(io, {asio::ip::tcp::v4(), 7000});
  co_await accept_all(std::move(acceptor), &echo);
}

Task<void> server(Env& env) {
  for (Result<void> slept; slept;) {
    bridge::Context io(env);
    co_await io.run(listen_on(io));
    slept = co_await env.clock.sleep_for(1s);
  }
}

Task<void> talk(Env& env, int& trips) {
  auto stream = co_await env.network.connect("server", 7000);
  for (int trip = 0; stream && trip < 10; ++trip) {
    co_await stream->write_line("hello");
    const auto line = co_await stream->read_line();
    if (line != "hello") co_return;
    ++trips;
  }
}

Task<void> client(Env& env, int& trips) {
  for (Result<void> slept; slept;) {
    co_await with_timeout(env.clock, 10s, talk(env, trips));
    slept = co_await env.clock.sleep_for(1s);
  }
}

void build(sim::Simulation& sim) {
  posix::Executable program;
  program.path = ECHO_SERVER;
  program.restarts_after = 1s;
  const bool is_executable = sim.parameters().count("executable") != 0;
  sim.add_node(sim.add_host("server"), "server",
               is_executable ? posix::executable(program) : Program(&server));
  int& trips = sim.keep<int>(0);
  sim.add_client("client", [&trips](Env& env) { return client(env, trips); });
  sim.at_heal([&trips] { trips = 0; });
  sim.eventually("echoes", 120s, [&trips] { return trips > 0; });
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) {
  using namespace piccolo;
  const auto executable = sim::Parameter::count("executable", "1: as an executable", 0, 0, 1);
  return sim::run(argc, argv, sim::WorldDescription{"echo", "", {executable}, &bench::build});
}
