#pragma once

// Serves clients of the store. They speak RESP, so redis-cli, redis-benchmark and the libraries for
// Redis work.
//
// A connection executes the commands that have arrived, and sends their replies before it executes
// more. So a client that does not read its replies stops only itself. Bytes that are not RESP end
// only their own connection. A connection that exceeds a limit is closed. If it waits for a
// reply, it gets an error that names the limit.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

class Tls;

// What a port has seen since it was opened, for INFO and metrics.
struct ClientCounters {
  std::uint64_t connected = 0;  // now
  std::uint64_t accepted = 0;
  std::uint64_t rejected = 0;  // closed because of a limit or of the deadline for the login
  std::uint64_t commands = 0;
  std::uint64_t failed_logins = 0;
  std::uint64_t subscribers = 0;               // now
  std::uint64_t disconnected_subscribers = 0;  // because they would have missed a message
  std::uint64_t buffer_bytes = 0;              // now
};

struct ClientOptions {
  ClientOptions() = default;
  std::uint32_t connections_max = 1024;  // see `ConnectionTable`
  RequestLimits limits;
  // Requests that a client can send while it reads no replies. Beyond this, it has 30 seconds to
  // read them, or loses its connection.
  std::size_t backlog_bytes = std::size_t{64} << 20U;
  std::string password;                      // for any user name; empty: clients need none
  std::vector<std::string> other_passwords;  // are accepted too
  Duration login_timeout = std::chrono::seconds(10);
  // For the requests, transactions, replies and subscriptions of all clients. Beyond this, the
  // client that has the most is disconnected.
  std::size_t buffer_bytes = std::size_t{512} << 20U;
  ClientCounters* counters = nullptr;  // may be null; must outlive the port
  Tls* tls = nullptr;                  // null: without TLS; must outlive the port
  std::string sentinel_name;           // see `StoreConfig`
  // The port answers only discovery, as a Sentinel does, and needs no login for that.
  bool is_sentinel = false;
  bool cluster_redirects = false;  // see `StoreConfig`
};

// Ends when canceled. The database must outlive the task.
Task<void> serve_clients(Env& env, Listener listener, Database& database, ClientOptions options);

}  // namespace piccolo::store
