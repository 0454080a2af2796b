#pragma once

#include <cstddef>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "store/clients.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

// A client with all commands of the store. The second one only reads and scans, and the first two
// may subscribe. Runs until canceled, or until it has been served after the end of the faults.
Task<void> run_checked_client(Env& env, StoreClients* clients, StoreWorkload* workload,
                              std::size_t number);

}  // namespace piccolo::sim
