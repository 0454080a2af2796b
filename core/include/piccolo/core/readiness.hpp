#pragma once

// `serve_metrics` with a readiness probe of your own.

#include <functional>

#include "piccolo/core/metrics.hpp"

namespace piccolo {

// Serves metrics and health probes over HTTP, and asks `is_ready` for each `GET /readyz`. The
// status is 200 if it returns true and the node is not stopping, and otherwise 503.
Task<void> serve_metrics(Env& env, Endpoint local, std::function<void(MetricsWriter&)> write,
                         std::function<bool()> is_ready);

}  // namespace piccolo
