#pragma once

// Clients that add to a counter on one server. They repeat each addition until there is an answer.
// An attempt without an answer may have been counted, so an addition keeps its number in all
// attempts, and the server counts each number of a client only once.

#include <cstdint>
#include <vector>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

enum AdditionMessage : std::uint64_t {
  add,  // client, number; answered by `counted`
  counted,
};

// What the clients know.
struct Additions {
  Endpoint server;
  std::uint64_t begun = 0;
  std::uint64_t answered = 0;
  std::vector<std::uint64_t> last{};  // number of the last answered addition of each client
  std::vector<bool> served{};         // each of the clients, since the faults ended
  bool renumbers = false;             // a mistake: each attempt of an addition has a new number
};

// Adds the clients, and the condition `every client is answered`.
void add_clients(sim::Simulation& sim, Additions* additions);

sim::Parameter clients_parameter();

}  // namespace piccolo::zoo
