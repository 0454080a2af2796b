#pragma once

// Clients of a replicated map, whatever its implementation. They put and get values, and their
// results must be linearizable.

#include <cstdint>
#include <vector>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

inline constexpr std::uint64_t map_keys = 3;
// No value. Clients put greater values, and each value only once.
inline constexpr std::uint64_t no_value = 0;

// Messages between clients and servers. Those between servers are numbered from `servers_own` on.
enum MapMessage : std::uint64_t {
  get,      // key; answered by `done` with the value
  put,      // key, value; answered by `done`
  done,     // value
  refused,  // certainly not executed: ask another server
  servers_own,
};

struct MapClients {
  sim::History<sim::MapModel<std::int64_t, std::int64_t>> history;
  std::vector<Endpoint> servers;
  std::vector<bool> served;  // each of the clients, since the faults ended
  std::uint64_t answers = 0;
  bool undecided = false;  // whether the history was too hard to check
};

// Adds `clients` clients (a parameter) and their conditions: `linearizable` and `every client is
// served`. Call this after all hosts and nodes were added.
void add_map_clients(sim::Simulation& sim, std::vector<Endpoint> servers);

}  // namespace piccolo::zoo
