#include "piccolo/consensus/world/member_machines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "piccolo/consensus/world/apart.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/sim/scenario.hpp"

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

void MemberMachines::add_member(std::string address) {
  const std::size_t node = nodes_.size();
  nodes_.push_back({std::move(address)});
  sim_.add_node(static_cast<HostId>(node), fmt::format("n{}", node + 1),
                [this, node](Env& env) { return supervise(env, node); });
}

void MemberMachines::moved(std::size_t node, std::string address) {
  has_moves_ = true;
  nodes_[node].address = std::move(address);
}

Task<void> MemberMachines::supervise(Env& env, std::size_t node) {
  prepare(node);
  for (;;) {
    store::StoreObserver& observer = replicas_.started(node);
    Result<void> ended;
    if (nodes_[node].must_delete_files) {
      std::string all = ".";
      ended = co_await empty_directory(env, std::move(all));
    }
    if (ended) {
      nodes_[node].must_delete_files = false;
      ended = co_await run(env, node, &observer);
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

std::vector<std::size_t> MemberMachines::healthy() const {
  std::vector<std::size_t> nodes;
  for (std::size_t node = 0; node < count(); ++node) {
    if (sim_.in_core(static_cast<HostId>(node))) nodes.push_back(node);
  }
  return nodes;
}

Condition MemberMachines::lacks_majority(bool sees_steps, bool has_administrator) {
  auto& recovered = sim_.keep<std::vector<std::size_t>>();
  sim_.at_heal([this, &recovered] { recovered = healthy(); });
  return [this, &recovered, sees_steps, has_administrator] {
    // A group begins only when all its nodes have met at the addresses in their list of members,
    // and none of them may have had data.
    if (replicas_.entries() == 0)
      return recovered.size() < count() || has_moves() || replicas_.has_damage();
    const bool may_be_fewer = sees_steps && (has_administrator || !replicas_.ledger().lost.empty());
    return may_be_fewer && !replicas_.have_majority(recovered);
  };
}

bool MemberMachines::gets_entries(std::size_t node) const {
  const ConsensusLedger& ledger = replicas_.ledger();
  const std::vector<raft::Server>& servers =
      ledger.committed(ledger.commit_index()).members().servers;
  return servers.empty() || std::ranges::any_of(servers, [&](const raft::Server& server) {
           return ledger.lost.contains(server.id) ? server.address == address(node)
                                                  : server.id == replicas_.member(node).id();
         });
}

void MemberMachines::later(Duration after, std::function<void(World&)> action) {
  World& world = sim_.world();
  world.at(world.now() + after, [this, &world, act = std::move(action)] {
    if (!is_over_) act(world);
  });
}

void MemberMachines::restart(std::size_t node, Duration pause) {
  later(Duration(0), [this, node, pause](World& world) {
    if (!world.running(static_cast<ProcessId>(node))) return;
    sim_.note(fmt::format("the administrator restarts n{}", node + 1));
    nodes_[node].starts_after = pause;
    world.stop(static_cast<ProcessId>(node));
  });
}

void MemberMachines::kill(std::size_t node) {
  later(Duration(0), [this, node](World& world) {
    sim_.note(fmt::format("the administrator kills n{}", node + 1));
    world.terminate(static_cast<ProcessId>(node));
  });
}

void MemberMachines::start(std::size_t node) {
  later(Duration(0), [node](World& world) { world.start(static_cast<ProcessId>(node)); });
}

void MemberMachines::inject(const LastingFault& fault, Duration time) {
  later(Duration(0), [this, fault, time](World& world) {
    sim_.note(fmt::format("a drill begins, with a fault for {}", format_duration(time)));
    world.inject(fault).heal_at(world.now() + time);
  });
}

// If faults replace the disks of a minority as well. A second group would begin then.
bool MemberMachines::could_lose_all_copies(std::size_t emptied) const {
  if (sim_.healed() || !enabled_faults(sim_.scenario()).has(FaultKind::new_disk)) return false;
  std::size_t copies = 0;
  for (std::size_t node = 0; node < count(); ++node) {
    if (node != emptied && replicas_.member(node).keeps_entries()) ++copies;
  }
  return copies <= (count() - 1) / 2;
}

void MemberMachines::replace(std::size_t node) {
  later(Duration(0), [this, node](World&) {
    std::vector<std::size_t> others = healthy();
    std::erase(others, node);
    if (!replicas_.have_majority(others) || could_lose_all_copies(node)) return;
    sim_.note(fmt::format("the administrator deletes the files of n{}", node + 1));
    wipe(node);
  });
}

void MemberMachines::wipe(std::size_t node) {
  const auto process = static_cast<ProcessId>(node);
  const bool was_running = sim_.world().running(process);
  replicas_.lose_files(node);
  nodes_[node].must_delete_files = true;
  if (was_running) sim_.world().restart(process);
}

void MemberMachines::connecting(ProcessId process, const Endpoint&) {
  if (process < count()) ++connections_;
}

void MemberMachines::process_ended(ProcessId process, bool) {
  if (process >= count()) return;
  const std::optional<Duration> pause = std::exchange(nodes_[process].starts_after, std::nullopt);
  if (pause) later(*pause, [process](World& world) { world.start(process); });
}

// The administrator runs until then.
void MemberMachines::process_asked_to_stop(ProcessId process) {
  is_over_ = is_over_ || process >= count();
}

}  // namespace piccolo::sim
