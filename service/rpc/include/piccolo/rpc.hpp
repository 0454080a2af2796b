#pragma once

// Typed calls and streams between nodes, and all of <piccolo/piccolo.hpp>. Link piccolo::rpc.
//
// * Calls: `rpc::Client`, `rpc::Server`, `rpc::Options` and `rpc::Error`.
// * Streams of messages: `rpc::ClientStream` and `rpc::ServerStream`.
// * Connections to all nodes of a cluster: `rpc::PeerSet`.
// * The encoding of your own types: `rpc::Codec`.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/piccolo.hpp"
#include "piccolo/rpc/metrics.hpp"
#include "piccolo/rpc/peer_set.hpp"
#include "piccolo/rpc/rpc.hpp"
#include "piccolo/rpc/streams.hpp"

namespace piccolo::rpc {

// Calls one server, over a connection that it opens again whenever it is lost. It is the same class
// as `rpc::Peer`, which is how a `rpc::PeerSet` presents each of its members.
using Client = Peer;

}  // namespace piccolo::rpc
