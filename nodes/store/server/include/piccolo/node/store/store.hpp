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
#include "piccolo/node/store/detail/observer.hpp"
#include "piccolo/node/store/link_messages.hpp"

namespace piccolo::store {

// Runs until canceled: then a leader first lets another member lead, for a second at most. Or runs
// until it fails: `address_in_use` and other errors of `Network::listen`;
// `damaged_data`, `unknown_version`, `folder_in_use` and other errors of `Storage`. The log has a
// line that says what is wrong. An entry that the node does not understand is `unknown_version`.
// Bad TLS files are `invalid_argument`. For `tls_required`, see `TlsConfig::is_explicit`.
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
