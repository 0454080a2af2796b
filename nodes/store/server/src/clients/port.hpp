#pragma once

// What the connections of a port share.

#include <cstddef>
#include <cstdint>
#include <utility>

#include "clients/buffer_total.hpp"
#include "clients/logins.hpp"
#include "clients/session.hpp"
#include "clients/stale_connections.hpp"
#include "clients/turns.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/node/connection_table.hpp"

namespace piccolo::store {

struct Port {
  struct Permit {};
  // Long parts of replies that are built at the same time, before `buffers` knows their size.
  static constexpr std::size_t long_reads_max = 2;

  Port(Env& environment, Database& with, ClientOptions how)
      : env(environment),
        database(with),
        options(std::move(how)),
        counters(options.counters != nullptr ? *options.counters : unread_counters),
        sessions(options, database, counters),
        buffers(options.buffer_bytes, counters.buffer_bytes) {
    while (long_reads.size() < long_reads_max) long_reads.try_send(Permit());
  }

  Env& env;
  Database& database;
  const ClientOptions options;
  ClientCounters unread_counters;
  ClientCounters& counters;
  SessionContext sessions;
  BufferTotal buffers;
  Turns turns{database, env.clock};
  Logins logins;
  StaleConnections stale{env.clock, database, !options.is_sentinel};
  // A connection pushes out only others of its own table.
  ConnectionTable strangers;
  ConnectionTable logged_in;
  Mailbox<Permit> long_reads{long_reads_max};
  RareLine failed_login{LogLevel::warn};
  RareLine dismissed_stranger{LogLevel::warn};
  RareLine dismissed_client{LogLevel::warn};
  RareLine dismissed_subscriber{LogLevel::warn};
};

}  // namespace piccolo::store
