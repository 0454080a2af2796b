#include "store/machines.hpp"

#include <string>

namespace piccolo::sim {

void StoreMachines::add_node(NodeConfig config) {
  std::string address = config.discovery.hosts[count()].to_string();
  configs_.push_back(std::move(config));
  add_member(std::move(address));
}

// What an operator does after a move. The other nodes read their `hosts` at their next start.
void StoreMachines::prepare(std::size_t node) {
  NodeConfig& config = configs_[node];
  const std::string host = simulation_.world().host_address(static_cast<HostId>(node)).to_string();
  const std::string old = std::exchange(config.store.client_host, host);
  if (old == host) return;
  if (config.discovery.bind_host == old) {
    config.discovery.bind_host = host;
    for (NodeConfig& each : configs_) each.discovery.hosts[node].host = host;
    moved(node, config.discovery.hosts[node].to_string());
  }
  for (const Moved& action : after_move_) action(node, config);
}

}  // namespace piccolo::sim
