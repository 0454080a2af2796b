#pragma once

// The sections of config.toml that say how nodes find each other.

#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

// The section `[discovery]` of config.toml: where a node listens, and who its peers are.
struct DiscoveryConfig {
  std::vector<HostPort> hosts;          // nodes to connect to; may list this node itself
  std::string bind_host = "127.0.0.1";  // an address or a name of this machine
  std::uint16_t bind_port = 19919;      // the first port to try; after binding, the bound port
};

// The section `[timing]` of config.toml: the timeouts and retries of connections to peers.
struct TimingConfig {
  Duration retry = std::chrono::seconds(2);      // first wait before reconnecting
  Duration retry_max = std::chrono::seconds(2);  // the wait doubles after each failure, up to this
  std::uint32_t retry_jitter_percent = 10;       // maximum random reduction of each wait
  Duration hold = std::chrono::seconds(5);       // how long an idle connection is kept
  Duration connect_timeout = std::chrono::seconds(5);
  Duration reply_timeout = std::chrono::seconds(5);  // for the echo of each message
  Duration idle_timeout = std::chrono::seconds(30);  // for an accepted connection without traffic
};

}  // namespace piccolo
