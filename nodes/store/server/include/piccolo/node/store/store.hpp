#pragma once

// A node of the replicated store: it keeps a copy of all data, takes part in the consensus of the
// members, and serves Redis clients. It uses nothing but `Env`.

#include <cstdint>
#include <functional>
#include <span>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/link_messages.hpp"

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

 protected:
  ~StoreObserver() = default;
};

// Runs until canceled: then a leader first lets another member lead, for a second at most. Or runs
// until it fails: `address_in_use` and other errors of `Network::listen`;
// `damaged_data`, `unknown_version`, `folder_in_use` and other errors of `Storage`. The log has a
// line that says what is wrong. An entry that the node does not understand is `unknown_version`.
// Bad TLS files are `invalid_argument`.
// With other members in `hosts`, it does not fail with `damaged_data`: it starts again as a new
// server, which gets the data from them, and calls `ready` and `StoreObserver::opened` again.
// After a failed `sync`, the node ends with `io_error`, and can be started again. `ready` (may be
// empty) is called when clients can connect, with the endpoint for them. `versions`: others than
// the default are for tests.
Task<Result<void>> run_store(Env& env, NodeConfig config,
                             std::function<void(const Endpoint&)> ready = nullptr,
                             StoreObserver* observer = nullptr,
                             ProtocolVersions versions = ProtocolVersions());

}  // namespace piccolo::store
