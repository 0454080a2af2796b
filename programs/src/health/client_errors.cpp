#include "client_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include "run/run_facts.hpp"

namespace piccolo::programs {
namespace {

// The exit code of `timeout`, and those after the signals with which timeouts end a process.
bool is_exit_of_timeout(int code) {
  constexpr int of_timeout = 124;
  constexpr int after_signal = 128;
  constexpr std::array signals{SIGALRM, SIGTERM, SIGKILL};
  return code == of_timeout || std::ranges::count(signals, code - after_signal) > 0;
}

// Whether it can make a program fail without any trace in the traffic.
bool hits_program_itself(const BegunFault& fault, HostId host) {
  using enum FaultKind;
  constexpr std::array of_network{partition, swizzle, refuse, short_io};
  return fault.kind == names || (!fault.is_of_link && std::ranges::count(fault.hosts, host) > 0 &&
                                 std::ranges::count(of_network, fault.kind) == 0);
}

}  // namespace

std::string unconnected_pass_of(std::string_view section) {
  return fmt::format("{} passes without a connection", section);
}

ClientErrors::ClientErrors(sim::Simulation& simulation, HealthFacts& facts, Checks& checks)
    : simulation_(simulation), world_(simulation.world()), facts_(facts), checks_(checks) {
  world_.add_observer(*this);
  for (const RunProcesses::Client& each : facts.processes.clients) {
    if (each.must_succeed && each.keys->wrong_answer != sim::ProgramSection::WrongAnswer::allow)
      simulation_.remark([] { return "`wrong_answer` is deprecated; `outages` finds more"; });
  }
  simulation_.at_end("errors of clients", [this] {
    judge_doubts();
    return std::string();
  });
}

void ClientErrors::request_ended(ProcessId process, int code) {
  if (is_exit_of_timeout(code)) timed_out_.insert(process);
}

void ClientErrors::program_exited(ProcessId process, int code) {
  if (process == facts_.processes.final && code != 0) return note_repeated_final(process);
  const std::vector<RunProcesses::Client>& clients = facts_.processes.clients;
  const auto client = std::ranges::find(clients, process, &RunProcesses::Client::run);
  if (client == clients.end() || client->ends_by_itself) return;
  if (facts_.attempts.is_stopping(process)) return;
  report_hang(process, code);
  if (code == 0) note_unconnected_pass(*client);
  const Attempts::Error* const error = facts_.attempts.error_of(process);
  if (!client->must_succeed) return;
  const bool is_disturbed = error != nullptr && error->is_disturbed;
  if (!simulation_.healed() && !is_disturbed) simulation_.evaluated(invariant_of(*client), 1, 1);
  if (is_exit_of_timeout(code)) {
    cases_.list(client->section, {{}, "a timeout or a signal has ended it"}, {});
  } else if (cases_.judge(*client, code)) {
    if (is_disturbed) facts_.attempts.withdraw_excuse(client->section);
    return;
  }
  if (error != nullptr) judge(*client, *error);
}

void ClientErrors::note_repeated_final(ProcessId final) {
  cases_.list(world_.process_name(final), {{}, facts_.states.of(final).last_line},
              "it was repeated");
}

// A timeout within the program, as that of `curl -m`, only shows in the traffic.
void ClientErrors::report_hang(ProcessId client, int code) {
  const Attempts::Error* const error = facts_.attempts.error_of(client);
  const bool has_given_up = error != nullptr && !error->is_disturbed &&
                            facts_.connections.has_given_up(client, error->began);
  if (!has_given_up && !is_exit_of_timeout(code) && !timed_out_.contains(client)) return;
  checks_.requests().report_hang(client, [this, client](TimePoint since) {
    return facts_.excuses.is_held_up(world_.process_host(client), since);
  });
}

void ClientErrors::note_unconnected_pass(const RunProcesses::Client& client) {
  const ProgramTraffic& traffic = facts_.traffic.of(client.run);
  if (traffic.has_reached_peer || !traffic.start.has_failed_to_connect ||
      std::ranges::all_of(traffic.start.peers, &Address::is_loopback) ||
      !unconnected_.insert(client.section).second)
    return;
  simulation_.observe(unconnected_pass_of(client.section), [this, process = client.run] {
    return checks_.has_reported(process) ? "" : facts_.states.of(process).describe_command();
  });
}

std::string ClientErrors::invariant_of(const RunProcesses::Client& client) const {
  return world_.process_name(client.run) + " succeeds";
}

void ClientErrors::judge(const RunProcesses::Client& client, const Attempts::Error& error) {
  const ProgramState& program = facts_.states.of(client.run);
  std::optional<std::string> wrong_answer = wrong_answer_of(client.run, error);
  if (error.is_disturbed) {
    if (wrong_answer) report_wrong_answer(client, world_.now(), std::move(*wrong_answer));
    return;
  }
  if (client.has_own_host && expects_published_port(client.run)) {
    return simulation_.reject(fmt::format(
        "{} failed, and has only tried to reach localhost; a client has a host of its own, "
        "so use the name of the service and the port that it listens on, or lead its port there "
        "with the key `localhost`",
        program.describe_command()));
  }
  const bool has_passed = facts_.attempts.has_passed(client.run);
  if (!has_passed && was_node_starting(client, error))
    return facts_.attempts.excuse(client.section);
  const bool is_calm = !facts_.excuses.has_any_fault();
  std::string detail = fmt::format(
      "its last exit code was {}{}, {}", program.describe_exit(),
      has_passed && is_calm ? ", when it ran again after a success" : "",
      is_calm ? "before any fault had an effect" : "and no fault could have caused that");
  const bool is_system_up =
      has_passed || std::ranges::all_of(facts_.processes.nodes,
                                        [](const auto& node) { return node.ready.has_value(); });
  // If nothing shows that the system is up, it may never work, which the recovery explains better.
  if (is_system_up && error.faults.empty())
    return simulation_.violated(invariant_of(client), std::move(detail));
  doubts_.push_back(
      {&client, world_.now(), error.faults, std::move(detail), std::move(wrong_answer)});
}

void ClientErrors::judge_doubts() {
  for (Doubt& each : doubts_) {
    if (!facts_.excuses.concerns(each.faults, world_.process_host(each.client->run))) {
      simulation_.violated_since(each.at, invariant_of(*each.client), each.detail);
      continue;
    }
    facts_.attempts.excuse(each.client->section);
    if (each.wrong_answer) report_wrong_answer(*each.client, each.at, *each.wrong_answer);
  }
}

// With Docker, a test on the machine reaches its services through their `ports`.
bool ClientErrors::expects_published_port(ProcessId client) const {
  const ProgramTraffic& traffic = facts_.traffic.of(client);
  return facts_.processes.has_images() && !traffic.has_reached_peer &&
         traffic.start.has_failed_to_connect &&
         std::ranges::all_of(traffic.start.peers, &Address::is_loopback);
}

// One that the host has used, directly or through others.
std::optional<ProcessId> ClientErrors::node_without_ready(HostId host) const {
  const std::set<HostId> dependencies = facts_.connections.dependencies_of(host);
  for (const RunProcesses::Node& node : facts_.processes.nodes) {
    if (!node.ready && dependencies.contains(world_.process_host(node.run))) return node.run;
  }
  return std::nullopt;
}

// Before the client's first success. Only `ready` and answers show that a node is up.
bool ClientErrors::was_node_starting(const RunProcesses::Client& client,
                                     const Attempts::Error& error) {
  const std::optional<ProcessId> node = node_without_ready(world_.process_host(client.run));
  const AttemptTraffic& traffic = *facts_.requests.of(client.run);
  if (!node || !facts_.traffic.of(client.run).has_tried) return false;
  const auto was_refused = [&error](const auto& each) {
    return each.second.last_refusal >= error.began;
  };
  const bool is_answered = traffic.has_only_regular_replies() || traffic.text_replies > 1;
  if (is_answered) return false;
  if (!traffic.connects.empty() || std::ranges::any_of(facts_.connections.uses(), was_refused))
    return true;
  simulation_.expect_in_some_run(
      fmt::format("{} failed without a fault, perhaps because {} was still starting; with a "
                  "`ready` command, such an error fails the seed",
                  world_.process_name(client.run), world_.process_name(*node)),
      [] { return false; });
  return true;
}

std::optional<std::string> ClientErrors::wrong_answer_of(ProcessId client,
                                                         const Attempts::Error& error) const {
  const AttemptTraffic& traffic = *facts_.requests.of(client);
  const auto hits_client = [&, host = world_.process_host(client)](const BegunFault& each) {
    return each.until >= error.began && hits_program_itself(each, host);
  };
  const auto may_have_stalled = [&](const Endpoint& server) {
    const HostId host = world_.process_host(client);
    const HostPair link{host, facts_.connections.host_at(server.address).value_or(host)};
    return !facts_.excuses.of_link(link, error.began).empty();
  };
  const ProgramState& program = facts_.states.of(client);
  if (!traffic.is_answered() || error.is_outage_explained ||
      std::ranges::any_of(error.faults, hits_client) ||
      std::ranges::any_of(traffic.half_read, may_have_stalled) ||
      (program.last_exit && is_exit_of_timeout(program.last_exit->code)))
    return std::nullopt;
  std::string text = fmt::format("its last exit code was {}; its last request was `{}`",
                                 program.describe_exit(), traffic.last_exchange);
  if (traffic.has_server_error && !error.faults.empty())
    text += fmt::format("; only a fault such as `{}` might explain the server's error",
                        error.faults.back().line);
  return text;
}

void ClientErrors::report_wrong_answer(const RunProcesses::Client& client, TimePoint at,
                                       std::string text) {
  using enum sim::ProgramSection::WrongAnswer;
  if (client.keys->wrong_answer == warn)
    return facts_.attempts.add_wrong_answer(client.section, std::move(text));
  if (client.keys->wrong_answer != fail) return;
  const std::string invariant = world_.process_name(client.run) + " gets right answers";
  simulation_.facts().subjects[invariant] = client.run;
  simulation_.violated_since(at, invariant, std::move(text));
}

}  // namespace piccolo::programs
