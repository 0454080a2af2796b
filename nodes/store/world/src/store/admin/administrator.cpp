#include "store/admin/administrator.hpp"

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/env.hpp"
#include "store/admin/inspection.hpp"

namespace piccolo::sim {
namespace {

enum class AdminTask : std::uint8_t { remove, add, lead, back_up, restart, replace };

struct Administrator {
  AdministeredStore store;
  StoreAdministration what;
  bool is_done = false;
};

// Each run has only some of them: a store whose members change all the time does little else.
std::vector<AdminTask> draw_admin_tasks(const StoreAdministration& what, Draws& draws) {
  using enum AdminTask;
  std::vector<AdminTask> tasks{back_up};
  if (draws.chance(1, 2)) tasks.insert(tasks.end(), {restart, restart});
  if (what.inspects_with != nullptr) return tasks;
  if (draws.chance(1, 2)) tasks.insert(tasks.end(), {lead, lead, lead});
  if (draws.chance(2, 3))
    tasks.insert(tasks.end(), {remove, remove, remove, add, add, add, add, add});
  if (draws.chance(1, 3) && what.knows_machines) tasks.push_back(replace);
  return tasks;
}

Task<void> perform_admin_task(AdminConsole* console, AdministeredStore* store, AdminTask task,
                              Draws* draws) {
  const std::size_t leader = store->replicas.latest_leader();
  const std::size_t asked = draws->chance(7, 8) ? leader : draws->below(store->machines.count());
  const std::size_t node = draws->below(store->machines.count());
  if (task == AdminTask::back_up) {
    co_await console->back_up(asked);
  } else if (task == AdminTask::restart) {
    const Duration pause = draws->between(Duration(0), Duration(std::chrono::milliseconds(300)));
    store->machines.restart(draws->chance(1, 2) ? leader : node, pause);
  } else if (task == AdminTask::replace) {
    store->machines.replace(node);
  } else {
    const std::string_view action = task == AdminTask::add      ? "ADD"
                                    : task == AdminTask::remove ? "REMOVE"
                                                                : "LEAD";
    co_await console->change(asked, action, node);
  }
}

Task<void> administer(Env& env, Administrator* all) {
  using std::chrono::milliseconds;
  constexpr std::array<Duration, 3> longest_pauses{milliseconds(150), milliseconds(400),
                                                   milliseconds(1000)};
  AdministeredStore& store = all->store;
  Draws draws = env.random.stream("administrator");
  AdminConsole console(env, store);
  const std::vector<AdminTask> tasks = draw_admin_tasks(all->what, draws);
  const Duration longest_pause = longest_pauses[draws.below(longest_pauses.size())];
  const bool removes_faulty = draws.chance(1, 2) && all->what.knows_machines;
  // Twice: a removal could still be on its way.
  for (int complete = 0; complete < 2;) {
    const Duration pause = store.sim.healed() ? milliseconds(complete > 0 ? 10 : 150)
                                              : draws.between(Duration(0), longest_pause);
    const auto slept = co_await env.clock.sleep_for(pause);
    if (!slept) co_return;
    if (store.sim.healed()) {
      const bool is_complete = co_await console.restore_members(removes_faulty);
      complete = is_complete ? complete + 1 : 0;
    } else {
      const AdminTask task = tasks[draws.below(tasks.size())];
      co_await perform_admin_task(&console, &store, task, &draws);
    }
  }
  // A node can find its damage at any time, and is not healthy then.
  if (all->what.inspects_with != nullptr && !store.replicas.has_damage()) {
    StoreInspection inspection(env, store, *all->what.inspects_with);
    co_await inspection.run();
  }
  all->is_done = true;
  co_await env.clock.sleep_for(Duration::max());  // see `StoreMachines::process_asked_to_stop`
}

}  // namespace

void add_store_administrator(AdministeredStore store, StoreAdministration administration) {
  Simulation& sim = store.sim;
  auto& all = sim.keep<Administrator>(store, administration);
  const StoreService& service = store.clients.service;
  sim.add_client("administrator", [&all](Env& env) { return administer(env, &all); });
  sim.eventually("all nodes are members", 3 * service.served_within,
                 [&all, &service] { return all.is_done || service.is_hopeless(); });
  sim.counter("changes of the members", [&all] { return all.store.changes; });
  sim.counter("backups", [&all] { return all.store.backups; });
}

}  // namespace piccolo::sim
