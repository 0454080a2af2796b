#include "working_clients.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "run/run_facts.hpp"

namespace piccolo::programs {

WorkingClients::WorkingClients(sim::Simulation& simulation, const HealthFacts& facts,
                               const Checks& checks)
    : simulation_(simulation),
      processes_(facts.processes),
      traffic_(facts.traffic),
      excuses_(facts.excuses),
      checks_(checks) {
  if (processes_.clients.empty() && !processes_.final && processes_.has_images()) {
    simulation.expect_in_some_run(
        "only crashes and recovery were tested: there is no client; add your test as "
        "`[client.NAME]`",
        [] { return false; });
  }
  if (processes_.clients.empty()) return;
  World& world = simulation.world();
  world.add_observer(*this);
  for (const RunProcesses::Client& each : processes_.clients) {
    const Client& client = clients_[each.run];
    if (each.must_succeed) continue;
    simulation.facts().require(
        {.complaint = fmt::format("the client {} only failed; correct its command, or let `ready` "
                                  "wait for what it needs",
                                  world.process_name(each.run)),
         .kind = sim::Requirement::Kind::client_succeeds},
        [this, &client, process = each.run] {
          const bool has_failed = client.has_failed || (client.has_failed_alone &&
                                                        !traffic_.of(process).has_reached_peer);
          return client.has_worked || checks_.has_reported(process) ||
                 (simulation_.healed() && !has_failed);
        });
  }
  simulation.expect_in_some_run(
      "only crashes and recovery were tested: no client printed a check or exited with 0",
      [this] { return has_result(); });
  simulation.at_end("clients make progress", [this] {
    require_progress(&WorkingClients::progress_of_connections, sim::Requirement::Kind::other,
                     "no connection succeeded; check the command, host and port");
    require_progress(&WorkingClients::progress_of_requests,
                     sim::Requirement::Kind::request_succeeds,
                     "every request command failed; `replay` shows the errors");
    return std::string();
  });
}

// A command that is refused exits as soon as it has the reply. One that reads a stream until its
// timeout, or that a signal ends, may have worked until then.
void WorkingClients::request_ended(ProcessId process, int code) {
  constexpr int first_signal_code = 129;
  constexpr int last_signal_code = 192;
  Client& client = clients_.at(process);
  if (client.is_stopping) return;
  client.has_good_request |= code == 0;
  const ProgramTraffic& traffic = traffic_.of(process);
  const bool is_killed = code >= first_signal_code && code <= last_signal_code;
  if (code == 0 || !traffic.has_reached_peer) return;
  ++client.failed_requests;
  const bool has_lingered = client.replies_at_timeout == traffic.replies;
  if (client.has_unexcused_request || ((is_killed || has_lingered) && traffic.replies > 0)) return;
  // A slow network does not make a server refuse a request.
  client.has_unexcused_request = std::ranges::all_of(
      excuses_.so_far(simulation_.world().process_host(process)), &BegunFault::is_of_all_links);
}

void WorkingClients::waited_in_vain(ProcessId process) {
  clients_.at(process).replies_at_timeout = traffic_.of(process).replies;
}

void WorkingClients::program_printed(ProcessId process, std::string_view line) {
  if (!line.ends_with(": not found") && !line.ends_with(": command not found")) return;
  if (const auto found = clients_.find(process); found != clients_.end())
    found->second.lacks_command = true;
}

void WorkingClients::process_asked_to_stop(ProcessId process) {
  if (const auto found = clients_.find(process); found != clients_.end())
    found->second.is_stopping = true;
}

void WorkingClients::program_exited(ProcessId process, int code) {
  const auto found = clients_.find(process);
  if (found == clients_.end()) return;
  Client& client = found->second;
  client.has_succeeded |= code == 0 && !client.is_stopping;
  if (simulation_.healed()) return;
  client.has_worked |= code == 0;
  if (code != 0)
    (traffic_.of(process).has_reached_peer ? client.has_failed : client.has_failed_alone) = true;
}

WorkingClients::Progress WorkingClients::progress_of_connections(ProcessId process) const {
  const ProgramTraffic& traffic = traffic_.of(process);
  if (traffic.has_reached_peer) return Progress::some;
  const bool lacks_command = clients_.at(process).lacks_command && !checks_.has_reported(process);
  return traffic.has_tried || lacks_command ? Progress::nowhere : Progress::untried;
}

WorkingClients::Progress WorkingClients::progress_of_requests(ProcessId process) const {
  const Client& client = clients_.at(process);
  const ProgramTraffic& traffic = traffic_.of(process);
  if (!traffic.has_reached_peer) return Progress::untried;
  if (checks_.has_reported(process) || client.has_good_request ||
      (traffic.replies > 0 && client.failed_requests == 0))
    return Progress::some;
  return client.has_unexcused_request && client.failed_requests > 1 ? Progress::nowhere
                                                                    : Progress::unclear;
}

// A test may check on purpose that it is refused. So beside clients that work, or for a
// `must_succeed` client that has reached its server, that is only a warning.
void WorkingClients::require_progress(Progress (WorkingClients::*progress_of)(ProcessId) const,
                                      sim::Requirement::Kind kind, std::string_view otherwise) {
  using enum Progress;
  std::map<std::string, Progress> sections;
  Progress best = untried;
  for (const RunProcesses::Client& each : processes_.clients) {
    sections[each.section] = std::max(sections[each.section], (this->*progress_of)(each.run));
    best = std::max(best, sections[each.section]);
    if (each.must_succeed && traffic_.of(each.run).has_reached_peer) best = std::max(best, unclear);
  }
  if (best == nowhere || best == some) {
    simulation_.facts().require(
        {.complaint = fmt::format("the clients got nowhere: {}", otherwise), .kind = kind},
        [best] { return best == some; });
  }
  if (best == nowhere) return;
  for (const auto& [name, progress] : sections) {
    if (progress != nowhere && progress != some) continue;
    simulation_.facts().require(
        {.complaint = fmt::format("the client {} got nowhere: {}", name, otherwise),
         .is_advisory = true,
         .kind = kind},
        [is_met = progress == some] { return is_met; });
  }
}

// The assertions of a node count, too.
bool WorkingClients::has_result() const {
  const auto has_reported = [this](const auto& each) { return checks_.has_reported(each.run); };
  return std::ranges::any_of(processes_.clients, has_reported) ||
         std::ranges::any_of(processes_.nodes, has_reported) ||
         std::ranges::any_of(clients_, [](const auto& each) { return each.second.has_succeeded; });
}

}  // namespace piccolo::programs
