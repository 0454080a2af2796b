// Tests unchanged Boost.Asio programs in simulated worlds.
// README.md explains the failures, and the files in repros/.

#include "piccolo/posix/executable.hpp"
#include "piccolo/testing.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

posix::Executable program(std::string path, std::vector<std::string> arguments) {
  posix::Executable made;
  made.path = std::move(path);
  made.arguments = std::move(arguments);
  made.restarts_after = 1s;
  return made;
}

struct Pair {
  posix::Executable server;
  posix::Executable client;
};

void build(sim::Simulation& sim, Pair programs) {
  programs.server.busy_max = 1s;
  auto& has_given_up = sim.keep<bool>(false);
  programs.server.ended = [&has_given_up](int code) { has_given_up |= code == 0; };
  sim.add_node(sim.add_host("server"), "server", posix::executable(programs.server));
  sim.never("the server ends without an error", [&has_given_up] { return has_given_up; });

  auto& successes = sim.keep<int>(0);
  programs.client.ended = [&successes](int code) { successes += code == 0 ? 1 : 0; };
  sim.add_client("client", posix::executable(programs.client));
  sim.at_heal([&successes] { successes = 0; });
  sim.eventually("the client succeeds", 60s, [&successes] { return successes > 0; });
}

sim::WorldDescription world(std::string name, std::string about, const Pair& programs) {
  sim::WorldDescription described;
  described.name = std::move(name);
  described.about = std::move(about);
  described.build = [programs](sim::Simulation& sim) { build(sim, programs); };
  return described;
}

int main(int argc, char** argv) {
  const std::string folder = PROGRAMS "/";
  const std::string certificate = SOURCES "/certificate.pem";
  sim::Application application;
  application.name = "asio";
  application.about = "Boost.Asio programs, in simulated worlds.";
  application.worlds = {
      world("echo", "an echo server and its client, as tutorials write them",
            {program(folder + "echo_server", {"7"}),
             program(folder + "echo_client", {"server", "7"})}),
      world("echo-fixed", "the same with their bugs fixed",
            {program(folder + "echo_server_fixed", {"7"}),
             program(folder + "echo_client_fixed", {"server", "7"})}),
      world("https", "a web server with coroutines and TLS, and curl",
            {program(folder + "https_server", {"443", certificate}),
             program("/usr/bin/curl", {"--silent", "--max-time", "10", "--cacert", certificate,
                                       "https://server/hello"})}),
  };
  return sim::run(argc, argv, application);
}
