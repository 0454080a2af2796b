#include "cluster_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "piccolo/config/toml.hpp"
#include "piccolo/node/config.hpp"
#include "shape.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t store_members_max = 9;  // in the world `store`

// Equal for all spellings of an address or a name.
HostPort canonical_entry(HostPort entry) {
  if (const auto parsed = Address::parse(entry.host)) {
    const Address address = parsed->canonical();
    // A connection to the wildcard address reaches the loopback interface.
    const Address reached =
        address.is_unspecified() ? Address::loopback(address.family()) : address;
    return {reached.to_string(), entry.port};
  }
  for (char& letter : entry.host) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  if (entry.host.ends_with('.')) entry.host.pop_back();
  if (entry.host == "localhost") entry.host = "127.0.0.1";
  return entry;
}

std::size_t count_nodes(const NodeConfig& config) {
  const std::vector<HostId> nodes = nodes_of_entries(config.discovery.hosts);
  return nodes.empty() ? 0 : std::size_t{std::ranges::max(nodes)} + 1;
}

// Why a valid file has no cluster of echo nodes; empty if it has one.
std::string why_not_simulated(const NodeConfig& config, bool has_store, std::string_view file) {
  if (config.store.folder.empty() && config.store.tls.is_used())  // as in `piccolo node`
    return "[tls]: only a store uses TLS; add `directory` to [store], or --directory";
  const std::size_t nodes = count_nodes(config);
  if (has_store) {
    return fmt::format(
        "{}: a file with [store] is for a member of the store, whose world reads no "
        "configuration; use `piccolo sim --world store --nodes {}{}`",
        file, std::clamp<std::size_t>(nodes, 1, store_members_max),
        config.store.tls.is_used() ? " --tls 1" : "");
  }
  if (!config.groups.empty())
    return fmt::format(
        "{}: a simulation cannot know the nodes of `groups` in [discovery]; list them in `hosts`",
        file);
  if (nodes < nodes_min) {
    return fmt::format(
        "{}: `hosts` in [discovery] lists {}, but a cluster needs at least {}; list all nodes, "
        R"(including this one: `hosts = ["127.0.0.1:19919", "127.0.0.1:19920"]`)",
        file, nodes == 0 ? "no node" : "only one node", nodes_min);
  }
  if (nodes <= nodes_max) return {};
  return fmt::format("{}: `hosts` in [discovery] lists {} nodes; a simulation has at most {}", file,
                     nodes, nodes_max);
}

// Whether a node that binds `bound` can be the one at `listed`. Both are canonical. A name is taken
// for another address than that of the loopback.
bool can_listen_at(const std::string& bound, const std::string& listed) {
  const auto ours = Address::parse(bound);
  const auto theirs = Address::parse(listed);
  if (ours && ours->is_unspecified()) return !ours->is_v4() || !theirs || theirs->is_v4();
  if (ours && theirs) return *ours == *theirs;
  return !(ours && ours->is_loopback()) && !(theirs && theirs->is_loopback());
}

// `bind_keys` are lines for [discovery].
std::string simulated_keys(const NodeConfig& config, std::string_view bind_keys) {
  std::string hosts;
  for (const HostPort& entry : config.discovery.hosts)
    hosts += fmt::format(R"({}"{}")", hosts.empty() ? "" : ", ", entry);
  const TimingConfig& timing = config.timing;
  const LimitsConfig& limits = config.limits;
  return fmt::format(R"([discovery]
hosts = [{}]
{}[timing]
retry = "{}"
retry_max = "{}"
retry_jitter_percent = {}
hold = "{}"
connect_timeout = "{}"
reply_timeout = "{}"
idle_timeout = "{}"
[limits]
message_bytes = {}
messages = {}
buffer_bytes = {}
connections_max = {}
)",
                     hosts, bind_keys, format_duration(timing.retry),
                     format_duration(timing.retry_max), timing.retry_jitter_percent,
                     format_duration(timing.hold), format_duration(timing.connect_timeout),
                     format_duration(timing.reply_timeout), format_duration(timing.idle_timeout),
                     limits.message_bytes, limits.messages, limits.buffer_bytes,
                     limits.connections_max);
}

}  // namespace

std::expected<std::string, std::string> read_cluster_file(std::string_view content,
                                                          std::string_view file) {
  try {
    const NodeConfig config = parse_config(content, file);
    const auto root = parse_toml(content);
    const bool has_store = root && root->find("store") != nullptr;
    std::string why_not = why_not_simulated(config, has_store, file);
    if (!why_not.empty()) return std::unexpected(std::move(why_not));
    const DiscoveryConfig& discovery = config.discovery;
    std::string keys = simulated_keys(config, "");
    // The text in a repro file lacks the two keys, which does not mean their defaults.
    if (keys == content || unbound_entries(discovery).empty()) return keys;
    return simulated_keys(config, fmt::format("bind_host = \"{}\"\nbind_port = {}\n",
                                              discovery.bind_host, discovery.bind_port));
  } catch (const ConfigError& error) {
    return std::unexpected(error.what());
  }
}

std::vector<HostPort> unbound_entries(const DiscoveryConfig& discovery) {
  const auto address = Address::parse(discovery.bind_host);
  const std::string bound =
      address ? address->canonical().to_string() : canonical_entry({discovery.bind_host, 0}).host;
  std::set<HostPort> nodes;
  for (const HostPort& entry : discovery.hosts) nodes.insert(canonical_entry(entry));
  std::vector<HostPort> unbound;
  for (const HostPort& entry : discovery.hosts) {
    const HostPort node = canonical_entry(entry);
    // The nodes of a machine take the ports from `bind_port` upwards.
    const auto climbs =
        std::ranges::count_if(nodes, [&](const HostPort& each) { return each.host == node.host; });
    const bool has_port = discovery.bind_port > 0 && node.port >= discovery.bind_port &&
                          node.port < discovery.bind_port + climbs;
    if (!has_port || !can_listen_at(bound, node.host)) unbound.push_back(entry);
  }
  return unbound;
}

std::vector<HostId> nodes_of_entries(std::span<const HostPort> entries) {
  std::map<HostPort, HostId> known;
  std::vector<HostId> nodes;
  nodes.reserve(entries.size());
  for (const HostPort& entry : entries) {
    const auto next = static_cast<HostId>(known.size());
    nodes.push_back(known.try_emplace(canonical_entry(entry), next).first->second);
  }
  return nodes;
}

HostPort on_host(const HostPort& entry, const World& world, HostId host) {
  const auto address = Address::parse(entry.host);
  if (!address) return {world.host_name(host), entry.port};
  return {world.host_address(host, address->canonical().family()).to_string(), entry.port};
}

}  // namespace piccolo::sim
