#pragma once

// How tests watch a member. Users include store.hpp.

#include <cstdint>
#include <span>
#include <string_view>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::store {

class ServerFiles;

struct Applied {
  raft::Position at;
  std::uint64_t entry = 0;  // digest of its content
  std::uint64_t data = 0;   // digest of all data after it: `Keyspace::digest`
};

// For tests: sees what a node does. Called on the thread of the node.
class StoreObserver {
 public:
  virtual void became_leader(raft::Term /*term*/) {}
  // The node applied an entry to its data.
  virtual void applied(const Applied& /*entry*/) {}
  // The node replaced its data by a snapshot that ends with this entry, or by nothing: {0, 0}.
  virtual void restored(raft::Position /*last_included*/, std::uint64_t /*data*/) {}
  // The node has read its files. Both arguments can be used in the later calls, until it ends.
  virtual void opened(const raft::Raft& /*raft*/, const ServerFiles& /*files*/) {}
  // The consensus core has taken a step. None of its actions has been performed yet.
  virtual void stepped(const raft::Event& /*event*/, const raft::Actions& /*actions*/) {}
  // A message is given to the links, or comes from them.
  virtual void sent(const raft::Message& /*message*/) {}
  virtual void received(const raft::Message& /*message*/) {}
  // From now on, it keeps connections to these addresses. It may try others for members that moved.
  virtual void connects_to(std::span<const HostPort> /*members*/) {}
  // As the leader, it has run the scripts in `requests`, which begin with a header, and has put
  // their effects into the entry `at`. If nothing has changed, there is no entry, and they have
  // seen the data after `at`.
  virtual void ran_scripts(std::string_view /*requests*/, raft::Position /*at*/,
                           bool /*has_entry*/) {}
  // This member has other data than the node after this entry.
  virtual void data_differs(raft::ServerId /*member*/, raft::Position /*at*/) {}
  // The node has concluded that its data differs from that of a majority.
  virtual void outvoted() {}

 protected:
  ~StoreObserver() = default;
};

}  // namespace piccolo::store
