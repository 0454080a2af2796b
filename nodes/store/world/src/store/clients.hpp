#pragma once

// What the clients of a run share. A `StoreClient` knows nothing but its replies. Such clients
// share a few keys, whose history must be linearizable. Each also has keys of its own, so it knows
// their values in advance: a lost write shows with the next reply.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/sim/history.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store/checks/late_writes.hpp"
#include "store/locks.hpp"
#include "store/model.hpp"

namespace piccolo::sim {

struct StoreService {
  std::vector<Endpoint> nodes;
  std::string password;
  Duration request_timeout{0};  // of the nodes
  Duration served_within{0};    // after the faults have ended
  Condition is_hopeless;        // the nodes that have recovered are too few to serve anybody
  TlsConfig tls{};              // of the clients
  Duration login_timeout{0};
};

struct StoreClients {
  StoreService service;
  std::function<bool()> faults_have_ended;
  std::function<void(const char* invariant, const std::string& detail)> violated;
  History<StoreModel> history;
  SharedLock lock;
  LateWrites* late_writes = nullptr;  // null if the log is unknown
  // Clients meet at the keys of two groups: this one and the next. After many writes with an
  // unknown result, the history of these keys would take too long to check: then they use others.
  std::uint32_t shared_group = 0;
  std::uint32_t unknown_writes = 0;  // to the two groups
  std::vector<bool> finished;        // each of the clients
  bool undecided = false;            // whether the history was too hard to check

  std::uint64_t answered = 0;
  std::uint64_t refused = 0;  // certainly not executed
  std::uint64_t unknown = 0;

  bool all_finished() const noexcept;
};

using StoreClientProgram = std::function<Task<void>(Env&, StoreClients&, std::size_t number)>;

// Adds the clients, by default each a `StoreClient`, and their conditions:
//   own_keys                  a client finds the values that it has written to its own keys
//   replies                   every reply is one that the command can have
//   every client is served    after the faults have ended; then the clients end
//   linearizable              the history of the shared keys
// The number of clients is the parameter `clients`. Call this after all nodes were added.
StoreClients& add_store_clients(Simulation& sim, StoreService service,
                                StoreClientProgram program = nullptr);

}  // namespace piccolo::sim
