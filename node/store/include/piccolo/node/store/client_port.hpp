#pragma once

// Serves clients of the store. They speak RESP, so redis-cli, redis-benchmark and the libraries for
// Redis work.
//
// A connection executes the commands that have arrived, and sends their replies before it executes
// more. So a client that does not read its replies stops only itself. Bytes that are not RESP end
// only their own connection.

#include <cstddef>
#include <cstdint>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

struct ClientOptions {
  ClientOptions() = default;             // needed: g++ 12 miscompiles aggregates in awaits
  std::uint32_t connections_max = 1024;  // see `ConnectionTable`
  RequestLimits limits;
  // Requests that a client can send while it reads no replies. Beyond this, it has 30 seconds to
  // read them, or loses its connection.
  std::size_t backlog_bytes = std::size_t{64} << 20U;
  std::string password;  // for the user `default`; empty: clients need none
};

// Ends when canceled. The database must outlive the task.
Task<void> serve_clients(Env& env, Listener listener, Database& database, ClientOptions options);

}  // namespace piccolo::store
