// Three copies of the registry. A client owns a name if two of them say so.

#include <exception>
#include <iostream>

#include "piccolo/programs.hpp"
#include "registry.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;

constexpr std::uint16_t port = 7000;

int serve() try {
  const Registry registry(".", port);
  for (;;) std::this_thread::sleep_for(1h);
} catch (const std::exception& error) {
  std::cerr << "cannot start: " << error.what() << '\n';
  return 1;
}

int ping() { return claim("127.0.0.1", port, "ping", "nobody") ? 0 : 1; }

// Claims a new name and an older one in turn, and reports each owner that has a majority.
int claim_jobs(int /*argc*/, char** argv) {
  for (int round = 0;; ++round) {
    const std::string name = "job-" + std::to_string(round % 2 == 0 ? round : round / 4 * 2);
    std::map<std::string, int> votes;
    for (const char* host : {"r1", "r2", "r3"}) {
      const auto owner = claim(host, port, name, argv[1]);
      if (owner && ++votes[*owner] == 2)
        std::cout << "@agree owner " << name << ' ' << *owner << '\n';
    }
    std::this_thread::sleep_for(200ms);
  }
}

void build(sim::Simulation& sim) {
  const programs::NodeOptions options{.ready = &ping, .must_keep_running = true};
  for (const char* name : {"r1", "r2", "r3"})
    programs::add_node(sim, sim.add_host(name), name, &serve, options);
  for (const char* name : {"alice", "bob"})
    sim.add_client(name, programs::checked(sim, {&claim_jobs, {name}}));
}

}  // namespace

int main(int argc, char** argv) {
  sim::WorldDescription world{"registry", "three copies of a name registry", {}, &build};
  world.storage = true;  // also inject disk faults
  return sim::run(argc, argv, world);
}
