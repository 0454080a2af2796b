#include "recovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "run/run_facts.hpp"

namespace piccolo::programs {

// A failed check says more than a timeout, so its verdict comes first.
Recovery::Recovery(sim::Simulation& simulation, const RunProcesses& processes,
                   ProgramStates& states, Checks& checks, Duration timeout)
    : simulation_(simulation),
      world_(simulation.world()),
      processes_(processes),
      states_(states),
      checks_(checks),
      timeout_(timeout),
      nodes_(simulation, processes.nodes, states, timeout,
             {.is_complete = [this] { return is_complete(); },
              .advance = [this] { advance(); },
              .timed_out = [this] { checks_.recovery_timed_out(); }}) {
  world_.add_observer(*this);
  simulation_.at_heal([this] { begin(); });
  checks_.requests().when_all_ended(
      [this] { world_.at(world_.now(), [this] { stop_clients(); }); });
  for (const RunProcesses::Client& client : processes.clients) {
    if (client.must_succeed)
      require_success(client.run, world_.process_name(client.run) + " succeeds");
  }
  if (processes.final) require_success(*processes.final, "final succeeds");
}

void Recovery::require_success(ProcessId process, std::string invariant) {
  awaited_.insert(process);
  invariant = simulation_.facts().await(
      std::move(invariant), timeout_, [this, process] { return !awaited_.contains(process); },
      [this, process] { return states_.of(process).describe_recovery(); });
  simulation_.facts().subjects[invariant] = process;
}

void Recovery::program_exited(ProcessId process, int code) {
  const bool is_of_client = std::ranges::any_of(processes_.clients, [process](const auto& client) {
    return client.run == process && !client.must_succeed && client.has_own_host;
  });
  const ProgramState& program = states_.of(process);
  const bool has_no_disk_faults = is_of_client || process == processes_.final;
  const bool is_first_start = process < processes_.nodes.size() && program.starts_of_command == 1;
  if (program.has_syntax_error() || (has_no_disk_faults && code == exit_not_found) ||
      ((has_no_disk_faults || is_first_start) && program.lacks_program())) {
    simulation_.reject(fmt::format("{} failed with exit code {}; fix the command",
                                   program.describe_command(), program.describe_exit()));
  }
  if (!has_begun_ || (process == processes_.final && checks_.must_repeat_final())) return;
  if (code == 0 && awaited_.erase(process) > 0) world_.at(world_.now(), [this] { advance(); });
}

void Recovery::process_ended(ProcessId /*process*/, bool /*killed*/) {
  if (has_begun_ && processes_.final) world_.at(world_.now(), [this] { advance(); });
}

void Recovery::begin() {
  has_begun_ = true;
  if (processes_.final && is_lost(*processes_.final)) {
    return simulation_.reject(
        "`final` runs on a host that `may_lose` lets stay down; move it, or remove `may_lose`");
  }
  std::erase_if(awaited_, [this](ProcessId each) { return is_lost(each); });
  nodes_.begin();
  // Not at once, so that the tests' own timeouts come first.
  const auto is_test = [](const RunProcesses::Client& each) { return each.must_succeed; };
  if (!simulation_.facts().faults.empty() && std::ranges::any_of(processes_.clients, is_test)) {
    for (const Duration after : {timeout_ / 4, timeout_ / 2})
      world_.at(world_.now() + after, [this] { free_tests(); });
  }
  for (const RunProcesses::Client& client : processes_.clients) {
    if (client.ends_by_itself)
      world_.at(world_.now() + timeout_ / 3, [this, &client] { simulation_.stop(client.run); });
  }
  if (!checks_.requests().is_waiting()) stop_clients();
}

// A test without timeouts says nothing about its service. With `@begin`, the client is itself under
// test.
void Recovery::free_tests() {
  for (const RunProcesses::Client& client : processes_.clients) {
    if (!awaited_.contains(client.run) || checks_.requests().has_open(client.run)) continue;
    if (detail::FaultEffects::reset_dead_connections(world_, client.run) > 0)
      simulation_.note(
          fmt::format("{} still has connections that a fault has killed; they are reset",
                      world_.process_name(client.run)));
  }
}

// All clients run until no request is awaited, because one may need another to finish.
void Recovery::stop_clients() {
  for (const RunProcesses::Client& client : processes_.clients) {
    if (!client.must_succeed && !client.ends_by_itself) simulation_.stop(client.run);
  }
  advance();
}

// `final` waits until the clients have ended, so that it sees all that they were promised.
void Recovery::advance() {
  if (!processes_.final || has_final_begun_ || awaited_.size() > 1 || !nodes_.are_ready() ||
      checks_.requests().is_waiting())
    return;
  for (const RunProcesses::Client& client : processes_.clients) {
    if (!client.ends_by_itself) simulation_.stop(client.run);
  }
  const auto runs = [this](const auto& client) { return world_.running(client.run); };
  if (std::ranges::any_of(processes_.clients, runs)) return;
  has_final_begun_ = true;
  if (before_final_) before_final_();
  world_.start(*processes_.final);
}

bool Recovery::is_lost(ProcessId process) const {
  return simulation_.facts().lost_hosts.contains(world_.process_host(process));
}

bool Recovery::is_complete() const {
  const auto is_finishing = [this](const RunProcesses::Client& client) {
    return client.ends_by_itself && world_.running(client.run);
  };
  return awaited_.empty() && !checks_.requests().is_waiting() &&
         std::ranges::none_of(processes_.clients, is_finishing);
}

}  // namespace piccolo::programs
