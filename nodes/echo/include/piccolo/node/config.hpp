#pragma once

// The configuration of a node. The defaults are the values that were fixed in the original Piccolo.

#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/config_error.hpp"
#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

// [limits]
struct LimitsConfig {
  std::uint32_t message_bytes = 4;    // size of one message to a peer
  std::uint32_t messages = 1;         // messages per connection
  std::uint32_t buffer_bytes = 4096;  // echo buffer per accepted connection
  // The maximum number of open accepted connections. For a new one, the address with the most
  // connections loses its longest idle one (`ConnectionTable`).
  std::uint32_t connections_max = 1024;
};

namespace store {
class TlsPlatform;
}

enum class TlsUse : std::uint8_t { off, optional, required };

// [tls], for a store: docs/store/security.md. The three files are in PEM format.
struct TlsConfig {
  TlsConfig() = default;
  std::string authority;    // the certificates that peers must be signed by
  std::string certificate;  // of this node
  std::string key;
  // In a file that has the section, both default to `required`.
  TlsUse members = TlsUse::off;
  TlsUse clients = TlsUse::off;
  // True if the file has the section, so that `off` is the operator's decision. Otherwise a member
  // refuses a port for members that other machines can reach.
  bool is_explicit = false;
  bool client_certificates = false;  // whether clients need one
  // Not a key: the program that runs the node sets it. It reads the files.
  std::shared_ptr<store::TlsPlatform> platform;

  bool is_used() const noexcept { return members != TlsUse::off || clients != TlsUse::off; }
};

// [store]. The members of the store are `discovery.hosts`, the same list on each of them, and they
// listen for each other on `discovery.bind_host` and exactly `discovery.bind_port`.
struct StoreConfig {
  std::string folder;                     // its files; empty: this node has no store
  std::string client_host = "127.0.0.1";  // another one than loopback needs a password
  std::uint16_t client_port = 6379;
  std::string password;                        // of clients; empty: none
  std::vector<std::string> other_passwords{};  // are accepted too, while the password is changed
  Duration heartbeat = std::chrono::milliseconds(50);
  // Without a word from the leader for this time, the others elect a new one.
  Duration leader_timeout = std::chrono::milliseconds(500);
  // Then a command fails, because it was not executed or because the result is unknown.
  // Below the 5 seconds after which ruby-redis sends a command again.
  Duration request_timeout = std::chrono::seconds(4);
  // When the log has grown by this much, and by a quarter of the size of the data, a snapshot
  // replaces it. The log since the last snapshot is also in memory.
  std::uint64_t log_bytes = std::uint64_t{16} << 20U;
  // While the data is larger, writes that can enlarge it are refused. The store uses the smallest
  // quota of its members. 0: `piccolo node` derives it from the memory; `run_store` has none.
  std::uint64_t quota_bytes = 0;
  // For the buffers of all clients. Beyond it, the client with the largest ones is disconnected.
  std::uint64_t client_buffer_bytes = std::uint64_t{512} << 20U;
  Duration login_timeout = std::chrono::seconds(10);  // includes the TLS handshake
  TlsConfig tls{};
  // For readiness probes and metrics, which need no password. No port: the node serves no HTTP.
  std::string http_host = "127.0.0.1";
  std::optional<std::uint16_t> http_port;
  // The name of the master for Sentinel clients. Empty: "mymaster", and INFO has the member's role
  // in the consensus, as in release 0.2.0. Otherwise INFO has `role:master`.
  std::string sentinel_name{};
  // On `client_host`, for discovery without a password. The client port answers it after a login.
  std::optional<std::uint16_t> sentinel_port{};
  // Where discovery sends clients. Empty and 0: where the member listens.
  std::string announce_host{};
  std::uint16_t announce_client_port = 0;
  std::uint16_t announce_sentinel_port = 0;
  // The largest request, from 1 to 16 MiB. The memory of scripts and of other buffers is in
  // proportion to it. The store uses the smallest of its members. `piccolo node` derives it from
  // the memory.
  std::size_t request_bytes = std::size_t{16} << 20U;
  // For metrics: the resident memory of the process, in bytes, and how much it may use. Null and 0:
  // unknown.
  std::uint64_t (*resident_bytes)() = nullptr;
  std::uint64_t memory_limit_bytes = 0;
  // All clients use Redis Cluster, so a member that is cut off sends them elsewhere with MOVED.
  bool cluster_redirects = false;
};

struct NodeConfig {
  NodeConfig() = default;
  DiscoveryConfig discovery;
  TimingConfig timing;
  LimitsConfig limits;
  StoreConfig store;
  // Keys of [discovery] and [timing], whose structs cannot grow, because programs decompose them.
  std::vector<HostPort> groups;
  Duration lookup_interval = std::chrono::seconds(10);
};

// Parses TOML. Every key is optional. Unknown keys, wrong types and values out of range are errors;
// their messages contain the file, line, column and fix. `source_name` is the name of the text in
// messages. Durations are strings such as "2s" or "150ms". Throws ConfigError.
NodeConfig parse_config(std::string_view text, std::string_view source_name);

// The longest time until a correct node tries a peer again, if every timeout and wait takes its
// full time. Used as a limit for convergence.
Duration longest_cycle(const NodeConfig& config) noexcept;

}  // namespace piccolo
