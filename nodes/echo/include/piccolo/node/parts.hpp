#pragma once

// The parts of a node. `run_node` uses the standard ones. A program can replace them, for example
// to provide another service, or to find peers in another way.

#include <functional>

#include "piccolo/core/env.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/connection_table.hpp"
#include "piccolo/node/detail/peer_log.hpp"
#include "piccolo/node/peer_table.hpp"
#include "piccolo/node/self.hpp"

namespace piccolo {

struct NodeState;

// The reason why a connection to a peer ended. Success: this node shut it down as planned.
using PeerEnd = std::error_code;

// Serves one accepted stream: echoes all data until the peer closes it. There is one task per
// connection. It adds itself to the connection table, because only the tasks in that table can be
// canceled to make room for others.
Task<void> echo_connection(Env& env, Stream stream, NodeState& node);

// Keeps one configured host connected until canceled. There is one task per host.
Task<void> discover_peer(Env& env, HostPort host, NodeState& node);

// Uses an established stream: sends messages and reads their echoes, keeps the connection open for
// `hold`, then shuts it down. Sends exactly one report, unless canceled.
Task<void> talk_to_peer(Env& env, Stream stream, NodeState& node, Mailbox<PeerEnd>& report);

struct NodeParts {
  Task<void> (*echo)(Env&, Stream, NodeState&) = &echo_connection;
  Task<void> (*discover)(Env&, HostPort, NodeState&) = &discover_peer;
  Task<void> (*talk)(Env&, Stream, NodeState&, Mailbox<PeerEnd>&) = &talk_to_peer;
};

// The state that the tasks of one node share. It exists as long as the node runs.
struct NodeState {
  NodeState(NodeConfig with, NodeParts made_of) : config(std::move(with)), parts(made_of) {}

  NodeConfig config;
  NodeParts parts;
  Self self;
  PeerTable peers;
  ConnectionTable connections;
  piccolo::detail::PeerLog peer_log;
};

// `run_node`, with some parts replaced.
Task<Result<void>> run_node_with(Env& env, NodeConfig config, NodeParts parts,
                                 std::function<void(const Endpoint&)> bound);

}  // namespace piccolo
