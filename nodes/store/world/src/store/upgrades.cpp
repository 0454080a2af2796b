#include "store/upgrades.hpp"

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <cstdint>

namespace piccolo::sim {

void StoreUpgrades::plan(StoreMachines& machines, const StoreWorkload& workload) {
  Draws draws = sim_.random().stream("upgrades");
  for (std::size_t node = 0; node < machines.count(); ++node) {
    const Duration after =
        draws.chance(1, 4) ? Duration(0) : draws.between(Duration(0), sim_.duration() / 4 * 3);
    nodes_.push_back(
        {TimePoint(after), draws.chance(2, 3) ? draws.between(3, 5) : draws.between(1, 2)});
    sim_.world().at(TimePoint(after), [this, &machines, node] {
      if (!nodes_[node].is_old || sim_.world().now() == TimePoint()) return;
      machines.restart(node, std::chrono::milliseconds(10));
    });
  }
  sim_.always(
      "versions", [this, &workload] { return old_member(workload).empty(); },
      [this, &workload] { return old_member(workload); });
}

store::ProtocolVersions StoreUpgrades::versions_at_start() {
  if (nodes_.empty()) return {};
  Node& node = nodes_.at(sim_.world().current_process().value_or(0));
  node.is_old = sim_.world().now() < node.upgraded_at;
  if (!node.is_old) return {};
  constexpr std::array<std::uint16_t, 5> protocol_of_release{2, 4, 5, 6, 7};
  return {1, protocol_of_release.at(node.old_version - 1)};
}

std::string StoreUpgrades::old_member(const StoreWorkload& workload) const {
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    const std::size_t unknown = nodes_[node].old_version + 1;
    const raft::Index first = workload.data.first_header(unknown);
    if (first == 0) continue;
    const raft::ServerId id = workload.replicas.member(node).id();
    if (nodes_[node].is_old && workload.ledger.committed(first).members().find(id) != nullptr)
      return fmt::format("entry {} has data version {}, which the member n{} lacks", first, unknown,
                         node + 1);
  }
  return {};
}

}  // namespace piccolo::sim
