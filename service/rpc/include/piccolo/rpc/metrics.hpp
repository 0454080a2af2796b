#pragma once

// The calls, errors and latencies of a server or a peer since its construction, by the name of the
// request: docs/guide/servers.md. `labels` tell two servers of one page apart. A peer adds its
// address as `peer`, and counts each try of `call_with_retries`.

#include "piccolo/core/metrics.hpp"
#include "piccolo/rpc/peer.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc {

void write_metrics(MetricsWriter& metrics, const Server& server,
                   const MetricsWriter::Labels& labels = {});
void write_metrics(MetricsWriter& metrics, const Peer& peer, MetricsWriter::Labels labels = {});

}  // namespace piccolo::rpc
