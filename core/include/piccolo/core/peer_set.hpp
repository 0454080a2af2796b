#pragma once

// The other nodes of a cluster, each with one outgoing connection: docs/guide/peers.md. For RPC,
// use `rpc::PeerSet`.
//
//   PeerSet peers(env, options);
//   auto listener = co_await peers.listen();
//   if (!listener) co_return;
//   scope.spawn(serve_connections(env, std::move(*listener), &answer));
//   scope.spawn(peers.run(&talk));
//
// The set compares addresses to leave this node out, and to connect only once to a peer with two
// names. It cannot see through a forwarder.

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/owned_tasks.hpp"
#include "piccolo/core/detail/peer_list.hpp"
#include "piccolo/core/detail/peer_table.hpp"
#include "piccolo/core/detail/self.hpp"
#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/metrics.hpp"

namespace piccolo {

namespace detail {
class Introduction;
class PeerMember;
}  // namespace detail

// The members of a peer set, and the timing of its connections.
// `read_peer_options` in <piccolo/config.hpp> reads them from a config.toml.
struct PeerOptions {
  PeerOptions() = default;
  // Listens on all IPv4 addresses. The list may contain this node.
  PeerOptions(std::uint16_t port, std::vector<HostPort> hosts);

  DiscoveryConfig discovery;
  TimingConfig timing;  // `hold` is not used
  // Names of which each address is a node, such as a headless service of Kubernetes. The addresses
  // of a name in `discovery.hosts` all belong to one node.
  std::vector<HostPort> groups;
  Duration lookup_interval = std::chrono::seconds(10);  // also of connected hosts
  // Makes a new connection secure, within `connect_timeout`: `Tls::peer_connector()`. It gets the
  // host of the peer, or that of its group.
  std::function<Task<Result<Stream>>(Stream, std::string)> wrap;
  // Who this node is: the entry under which the others list it in `hosts`, such as "n3", or
  // "n3:7001" if a machine has several members. The member of a group can use any unique text of at
  // most 200 bytes. An `rpc::PeerSet` then refuses a server with any identity but that of the
  // member it has called. If this is empty, the node works out which entries are its own, and the
  // set only refuses a server that proves to be another listed member.
  std::string identity;
  // Whether `listen` may take a higher port if `bind_port` is in use. If not, it waits for that
  // one. A node that climbs becomes the member that is listed with the higher port, so only set
  // this if the members of a machine are interchangeable.
  bool climbs_to_free_port = false;
};

// What the sets for plain streams and for RPC have in common.
// Destroying a set ends its `run` and `listen` at once, and destroys the tasks of its peers where
// they wait. Those tasks and the observer must not destroy the set themselves.
class BasicPeerSet {
 public:
  using Observer = std::function<void(const HostPort& peer, bool has_joined)>;

  BasicPeerSet(const BasicPeerSet&) = delete;
  BasicPeerSet& operator=(const BasicPeerSet&) = delete;

  // Binds `bind_host` and `bind_port`. Await it before `run`, so that the set knows this node; a
  // client leaves it out. An `rpc::Server` that runs on the listener tells its clients which member
  // it is. It waits for a free port, for descriptors and for the name server. It logs other errors,
  // and fails.
  //
  // With `climbs_to_free_port`, it takes the next higher port that is free. Other machines only try
  // the ports that they have listed. So it climbs no higher than the ports of `groups`, and of this
  // machine in `hosts`, unless both lists are empty or `bind_host` is a loopback address.
  Task<Result<Listener>> listen();

  // These work before and during `run`, and return false if nothing has changed. Removing a host
  // closes its connection, unless it is the member of a group too.
  bool add(const HostPort& host) { return list_.add(host); }
  bool remove(const HostPort& host) noexcept { return list_.remove(host); }
  // Adds and removes hosts, so that these remain.
  void set_hosts(const std::vector<HostPort>& wanted);
  // Sorted. They can include this node, but not the members of groups.
  std::vector<HostPort> hosts() const;
  // The entry that is this node, or nothing if there is none. One that matches
  // `PeerOptions::identity` is known at once. Otherwise it is known when `run` has compared the
  // addresses, and a name that is out of date can mislead it.
  std::optional<HostPort> self() const;

  // The peers that have joined, and have not been lost since; sorted. The member of a group has its
  // address as its host.
  std::vector<HostPort> connected() const;
  // `Result<void>`: waits for the next change of `connected`.
  [[nodiscard]] Changes::Wait changed() noexcept { return changed_.wait(); }
  // It is called after each join and each loss, also those by `remove` and by the end of `run`.
  void on_change(Observer observer) { observer_ = std::move(observer); }

  void write_metrics(MetricsWriter& metrics, const MetricsWriter::Labels& labels = {}) const;

 protected:
  // Throws std::invalid_argument for a time that is not above 0, or too long an identity.
  BasicPeerSet(Env& env, PeerOptions options);
  ~BasicPeerSet();

  Env& env_;
  const PeerOptions options_;
  PeerTable table_;
  detail::PeerList list_;
  Address bound_;
  std::set<HostPort> left_out_;  // this node, and second names of peers
  detail::OwnedTasks owned_tasks_;

 private:
  friend class detail::PeerMember;

  Task<Result<Listener>> bind_until_canceled();
  virtual void write_peers(MetricsWriter& /*metrics*/,
                           const MetricsWriter::Labels& /*labels*/) const {}

  Self self_;
  std::shared_ptr<detail::Introduction> introduction_;  // null until `listen` has succeeded
  std::set<HostPort> connected_;
  std::set<HostPort> own_entries_;  // those that have last led to this node
  Changes changed_;
  Observer observer_;
  std::uint64_t joins_ = 0;
};

// Keeps a connection to each other node of a cluster, and runs your own protocol on it.
class PeerSet final : public BasicPeerSet {
 public:
  using Session = std::function<Task<void>(const HostPort& peer, Stream& stream)>;

  PeerSet(Env& env, PeerOptions options);

  // Once, until it is canceled. Runs `session` for each connection. The peer joins when that
  // begins, and is lost when it returns, so it must read or write to notice a loss. A dead host is
  // noticed within `idle_timeout`: an idle stream fails, and a session whose writes are not
  // acknowledged is canceled.
  //
  // A session is canceled if its peer is removed, or its name loses this address. The set then
  // closes the stream gracefully, with `reply_timeout`; after a cancellation, for half a second at
  // most. For real, an exception only ends its connection; in a simulation, it fails the run.
  Task<void> run(Session session);
};

}  // namespace piccolo
