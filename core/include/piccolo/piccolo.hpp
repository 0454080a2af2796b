#pragma once

// Everything that you need to write a node. Link piccolo::core.
//
// * Tasks: `Task`, `Result`, `Scope`, `with_timeout`, `race`, `Mailbox`, `ConditionVariable`,
//   `Mutex` and `Semaphore`.
// * The outside world: `Env`, with its `Clock`, `Network`, `Storage`, `Random` and `Logger`.
// * Servers: `serve_connections`, `ServeOptions`, `Stream`, `offload`, `ReloadSignal` and `Inbox`.
// * Files: `File`, `AtomicFile`, `RecordLog`, `SnapshotWriter` and `SnapshotReader`.
// * Clusters and monitoring: `PeerSet`, `MetricsWriter` and `serve_metrics`.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/core/atomic_file.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/close_gracefully.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/inbox.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/metrics.hpp"
#include "piccolo/core/offload.hpp"
#include "piccolo/core/offload_options.hpp"
#include "piccolo/core/peer_set.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/readiness.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/core/reload_signal.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/semaphore.hpp"
#include "piccolo/core/serve_connections.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/snapshot.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/core/yield.hpp"

namespace piccolo {

// Lets the tasks of one node wait until another task tells them that something has changed. Unlike
// `std::condition_variable`, it needs no mutex, because the tasks share one thread.
using ConditionVariable = Changes;

// One name in a directory, as `Storage::list` returns it.
using DirectoryEntry = FolderEntry;

// Returns the text of an error for a log line or a message, such as `connection_refused`.
inline std::string format_error(const std::error_code& error) { return error_name(error); }

}  // namespace piccolo
