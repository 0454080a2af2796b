#pragma once

// A set of peers (piccolo/core/peer_set.hpp) with an `rpc::Peer` for each: docs/guide/peers.md.
//
//   rpc::PeerSet peers(env, options);
//   auto listener = co_await peers.listen();
//   if (!listener) co_return;
//   scope.spawn(server.run(std::move(*listener), 500ms));
//   scope.spawn(peers.run(&replicate_to));
//
// A peer joins when its server has answered. It is lost with its connection, or when it begins to
// drain; its open calls and streams then go on.

#include <functional>
#include <map>
#include <memory>

#include "piccolo/core/peer_set.hpp"
#include "piccolo/rpc/peer.hpp"

namespace piccolo::rpc {

// Keeps an RPC connection to each other node of a cluster.
class PeerSet final : public BasicPeerSet {
 public:
  using Each = std::function<Task<void>(const HostPort& address, Peer& peer)>;

  // The times between attempts are those of `options.timing`, and not those of `limits`.
  PeerSet(Env& env, PeerOptions options, const Options& limits = {});
  ~PeerSet();

  // Once, until it is canceled. `each` starts when a peer first joins. It goes on while that is
  // lost and reconnected, and is canceled when it is removed. Once it has ended, it starts again if
  // the peer has joined again since its last start, or when it does. For real, its exception is
  // logged; in a simulation, it fails the run.
  Task<void> run(Each each = nullptr);

  // Null if the address is not in the set. The set runs the peer, so do not call its `run`. Keep
  // the pointer during a call or stream, which fails if the peer is removed or the set is
  // destroyed. Calls of this node itself fail with `not_connected`.
  std::shared_ptr<Peer> find(const HostPort& address);

 private:
  Task<void> keep(const Each& each, const HostPort& address, const std::string& name);
  const std::shared_ptr<Peer>& peer_at(const HostPort& address);
  void write_peers(MetricsWriter& metrics, const MetricsWriter::Labels& labels) const override;

  const Options limits_;
  std::map<HostPort, std::shared_ptr<Peer>> peers_;
};

}  // namespace piccolo::rpc
