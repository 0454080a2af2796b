// A world with a function, for a link with a sanitizer. With READY set, only `ready` is a function.

#include <cstdlib>

#include "piccolo/programs.hpp"

int main(int argc, char** argv) {
  using namespace piccolo;
  const auto build = [](sim::Simulation& sim) {
    const auto function = [] { return 0; };
    posix::Executable server;
    server.path = "/usr/bin/true";
    if (std::getenv("READY") != nullptr) {  // NOLINT(concurrency-mt-unsafe): there is one thread
      programs::add_node(sim, sim.add_host("n"), "n", server, {.ready = function});
    } else {
      programs::add_node(sim, sim.add_host("n"), "n", function);
    }
  };
  return sim::run(argc, argv, {"sanitized", "", {}, build});
}
