#include "run/disk_snapshot.hpp"

namespace piccolo::sim {

DiskSnapshot::DiskSnapshot(World& world, const std::vector<ProcessId>& nodes) : world_(world) {
  for (const ProcessId node : nodes) {
    const HostId host = world_.process_host(node);
    if (!of_hosts_.contains(host)) of_hosts_[host] = take_image(world_, host);
    of_nodes_[node] = take_image_of_process(world_, node);
  }
}

// The processes are killed first, so that their kernels close the connections. Otherwise a client
// without timeouts would hang, in a world that has no power losses, and could not notice anything.
// The power cycle then frees the ports, which a server without `SO_REUSEADDR` needs.
void DiskSnapshot::restart_nodes() const {
  std::vector<ProcessId> restarted;
  for (ProcessId each = 0; each < world_.process_count(); ++each) {
    const bool is_on_host = of_hosts_.contains(world_.process_host(each));
    if (of_nodes_.contains(each) || (is_on_host && world_.running(each))) restarted.push_back(each);
  }
  for (const ProcessId each : restarted) world_.terminate(each);
  for (const auto& [host, image] : of_hosts_) {
    const bool has_power = world_.powered(host);
    world_.power_off(host);
    restore_image(world_, host, image);
    for (const auto& [node, storage] : of_nodes_) {
      if (world_.process_host(node) == host) restore_image_of_process(world_, node, storage);
    }
    if (has_power) world_.power_on(host);
  }
  for (const ProcessId each : restarted) world_.start(each);
}

}  // namespace piccolo::sim
