// A host loses the files outside its volumes: through a fault, or because its node is stateless.

#include <string>
#include <utility>
#include <vector>

#include "piccolo/net_sim/detail/outside_volumes.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

// Kills the running processes of the host, except `spared`, and returns them.
std::vector<Process*> kill_processes(WorldImpl& world, const Host& host, const Process* spared) {
  std::vector<Process*> killed;
  for (Process& process : host.processes) {
    if (!process.alive || &process == spared) continue;
    world.end(process, true);
    killed.push_back(&process);
  }
  return killed;
}

// Returns how many files were lost.
std::size_t revert_files(WorldImpl& world, Host& host) {
  const Recreation& recreation = *host.recreation;
  if (!recreation.has_started) return 0;
  host.states.clear();
  std::size_t count = 0;
  bool has_reverted_shared_files = false;
  for (Process& process : host.processes) {
    if (!process.alive) process.needs_reset = false;
    if (process.files == nullptr) continue;
    const bool is_shared = process.files == host.files;
    if (is_shared && std::exchange(has_reverted_shared_files, true)) continue;
    const Volume* const first = is_shared ? recreation.first_files.get() : nullptr;
    for (const std::string& path : process.files->revert(first, recreation.volumes)) {
      const std::string loss = "`" + path + "`" + std::string(detail::lost_outside_volumes);
      world.observe([&](Observer& observer) { observer.disk_lost(process.id, loss); });
      ++count;
    }
  }
  return count;
}

// `node` uses no file now.
void reset_stateless(WorldImpl& world, Host& host, const Process& node) {
  const std::vector<Process*> others = kill_processes(world, host, &node);
  revert_files(world, host);
  for (Process* const other : others) world.start(*other);
}

}  // namespace

void WorldImpl::prepare_files_for_start(Process& process) {
  Host& host = hosts[process.host];
  Recreation& recreation = *host.recreation;
  if (!process.autostarts) return;
  if (!std::exchange(recreation.has_started, true) && host.files != nullptr) {
    const std::shared_ptr<Volume> first = host.files->copy(Volume::SyncedFiles::copied);
    first->make_durable();
    recreation.first_files = first;
  }
  if (process.needs_reset) reset_stateless(*this, host, process);
  process.needs_reset = process.is_stateless;
}

// In an action, because the code of the program is running now.
void WorldImpl::reset_stateless_after_exit(Process& process) {
  at(now, [this, &process, starts = process.starts] {
    if (!process.alive || process.starts != starts) return;
    reset_stateless(*this, hosts[process.host], process);
  });
}

InjectedFault NewDisk::Recreate::apply(WorldImpl& world) const {
  Host& target = world.host(host);
  if (!target.up || target.recreation == nullptr) return {};
  InjectedFault fault = world.lasting_fault(kind, host, 0, [&world, &target] {
    kill_processes(world, target, nullptr);
    world.took_effect(kind, {target.id}, revert_files(world, target));
    for (Process& process : target.processes) {
      if (process.autostarts) world.start(process);
    }
  });
  for (Process& process : target.processes) {
    if (process.alive && process.autostarts) process.alive->ask_to_stop();
  }
  return fault;
}

}  // namespace piccolo
