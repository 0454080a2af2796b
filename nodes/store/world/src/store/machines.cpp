#include "store/machines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/sim/scenario.hpp"
#include "store/checks/apart.hpp"

namespace piccolo::sim {
namespace {

// The time after which a supervisor restarts a node that has ended.
constexpr Duration node_pause = std::chrono::milliseconds(100);

// What a fault can cause. Anything else is a bug: damaged files, for example, because a node
// repairs them.
bool can_start_again(const std::error_code& code) {
  constexpr std::array temporary{std::errc::too_many_files_open, std::errc::address_in_use,
                                 std::errc::io_error, std::errc::no_space_on_device};
  return std::ranges::any_of(temporary, [&code](std::errc each) { return code == each; }) ||
         code == Errc::host_not_found || code == Errc::resolve_again;
}

}  // namespace

StoreMachines::StoreMachines(Simulation& sim, StoreReplicas& replicas, StoreProgram program)
    : sim_(sim), replicas_(replicas), program_(std::move(program)) {}

void StoreMachines::add_node(NodeConfig config) {
  const std::size_t node = nodes_.size();
  std::string address = config.discovery.hosts[node].to_string();
  nodes_.push_back({std::move(config), std::move(address)});
  sim_.add_node(static_cast<HostId>(node), fmt::format("n{}", node + 1),
                [this, node](Env& env) { return supervise(env, node); });
}

// What an operator does. The other nodes read their `hosts` at their next start.
void StoreMachines::follow_move(std::size_t node) {
  NodeConfig& config = nodes_[node].config;
  const std::string host = sim_.world().host_address(static_cast<HostId>(node)).to_string();
  const std::string old = std::exchange(config.store.client_host, host);
  if (old == host) return;
  if (config.discovery.bind_host == old) {
    has_moves_ = true;
    config.discovery.bind_host = host;
    for (Node& each : nodes_) each.config.discovery.hosts[node].host = host;
    nodes_[node].address = config.discovery.hosts[node].to_string();
  }
  for (const Moved& action : after_move_) action(node, config);
}

Task<void> StoreMachines::supervise(Env& env, std::size_t node) {
  follow_move(node);
  for (;;) {
    store::StoreObserver& observer = replicas_.started(node);
    Result<void> ended;
    if (nodes_[node].must_delete_files) {
      std::string all = ".";
      ended = co_await empty_directory(env, std::move(all));
    }
    if (ended) {
      nodes_[node].must_delete_files = false;
      Task<Result<void>> run = program_(env, nodes_[node].config, &observer);
      ended = co_await std::move(run);
    }
    if (ended || is_canceled(ended.error())) co_return;
    if (!can_start_again(ended.error())) {
      throw std::runtime_error("the node failed: " + error_name(ended.error()));
    }
    ++failures_;
    env.probes.reached("a node failed and started again");
    const auto slept = co_await env.clock.sleep_for(node_pause);
    if (!slept) co_return;
  }
}

std::vector<std::size_t> StoreMachines::healthy() const {
  std::vector<std::size_t> nodes;
  for (std::size_t node = 0; node < count(); ++node) {
    if (sim_.in_core(static_cast<HostId>(node))) nodes.push_back(node);
  }
  return nodes;
}

void StoreMachines::later(Duration after, std::function<void(World&)> action) {
  World& world = sim_.world();
  world.at(world.now() + after, [this, &world, act = std::move(action)] {
    if (!is_over_) act(world);
  });
}

void StoreMachines::restart(std::size_t node, Duration pause) {
  later(Duration(0), [this, node, pause](World& world) {
    if (!world.running(static_cast<ProcessId>(node))) return;
    sim_.note(fmt::format("the administrator restarts n{}", node + 1));
    nodes_[node].starts_after = pause;
    world.stop(static_cast<ProcessId>(node));
  });
}

void StoreMachines::kill(std::size_t node) {
  later(Duration(0), [this, node](World& world) {
    sim_.note(fmt::format("the administrator kills n{}", node + 1));
    world.terminate(static_cast<ProcessId>(node));
  });
}

void StoreMachines::start(std::size_t node) {
  later(Duration(0), [node](World& world) { world.start(static_cast<ProcessId>(node)); });
}

void StoreMachines::inject(const LastingFault& fault, Duration time) {
  later(Duration(0), [this, fault, time](World& world) {
    sim_.note(fmt::format("a drill begins, with a fault for {}", format_duration(time)));
    world.inject(fault).heal_at(world.now() + time);
  });
}

// If faults replace the disks of a minority as well. A second store would begin then.
bool StoreMachines::could_lose_all_copies(std::size_t emptied) const {
  if (sim_.healed() || !enabled_faults(sim_.scenario()).has(FaultKind::new_disk)) return false;
  std::size_t copies = 0;
  for (std::size_t node = 0; node < count(); ++node) {
    if (node != emptied && replicas_.member(node).keeps_entries()) ++copies;
  }
  return copies <= (count() - 1) / 2;
}

void StoreMachines::replace(std::size_t node) {
  later(Duration(0), [this, node](World& world) {
    std::vector<std::size_t> others = healthy();
    std::erase(others, node);
    if (!replicas_.have_majority(others) || could_lose_all_copies(node)) return;
    sim_.note(fmt::format("the administrator deletes the files of n{}", node + 1));
    const auto process = static_cast<ProcessId>(node);
    const bool was_running = world.running(process);
    replicas_.lose_files(node);
    nodes_[node].must_delete_files = true;
    if (was_running) world.restart(process);
  });
}

void StoreMachines::connecting(ProcessId process, const Endpoint&) {
  if (process < count()) ++connections_;
}

void StoreMachines::process_ended(ProcessId process, bool) {
  if (process >= count()) return;
  const std::optional<Duration> pause = std::exchange(nodes_[process].starts_after, std::nullopt);
  if (pause) later(*pause, [process](World& world) { world.start(process); });
}

// The administrator runs until then.
void StoreMachines::process_asked_to_stop(ProcessId process) {
  is_over_ = is_over_ || process >= count();
}

}  // namespace piccolo::sim
