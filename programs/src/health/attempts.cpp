#include "attempts.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::programs {

Attempts::Attempts(sim::Simulation& simulation, Excuses& excuses, const Requests& requests)
    : simulation_(simulation), world_(simulation.world()), excuses_(excuses), requests_(requests) {
  world_.add_observer(*this);
  simulation.facts().attempts = [this] { return totals(); };
}

void Attempts::set_command(ProcessId process, const std::string& command, bool can_be_excused) {
  runners_[process].command = command;
  runners_[process].can_be_excused = can_be_excused;
  counts_[command].command = command;
}

bool Attempts::has_passed(ProcessId process) const {
  const Runner& runner = runners_.at(process);
  const auto proof = runner.proofs.find(runner.command);
  return proof != runner.proofs.end() && proof->second.any;
}

const Attempts::Error* Attempts::error_of(ProcessId process) const {
  const std::optional<Error>& error = runners_.at(process).error;
  return error ? &*error : nullptr;
}

void Attempts::excuse(const std::string& command) {
  --counts_.at(command).failed;
  ++counts_.at(command).disturbed;
}

void Attempts::withdraw_excuse(const std::string& command) {
  ++counts_.at(command).failed;
  --counts_.at(command).disturbed;
}

void Attempts::add_wrong_answer(const std::string& command, std::string text) {
  sim::RunTotals::Attempts& counts = counts_.at(command);
  if (counts.wrong_answers++ == 0) counts.wrong_answer = {world_.seed(), std::move(text)};
}

Attempts::Runner* Attempts::find(ProcessId process) {
  const auto found = runners_.find(process);
  return found == runners_.end() ? nullptr : &found->second;
}

void Attempts::process_started(ProcessId process) {
  if (Runner* const runner = find(process)) runner->is_stopping = false;
}

void Attempts::program_started(ProcessId process) {
  Runner* const runner = find(process);
  if (runner == nullptr) return;
  runner->running_since = world_.now();
  runner->error.reset();
}

void Attempts::process_asked_to_stop(ProcessId process) {
  if (Runner* const runner = find(process)) runner->is_stopping = true;
}

void Attempts::program_exited(ProcessId process, int code) {
  Runner* const runner = find(process);
  if (runner == nullptr || !runner->running_since) return;
  const TimePoint began = *runner->running_since;
  runner->running_since.reset();
  sim::RunTotals::Attempts& counts = counts_.at(runner->command);
  if (runner->is_stopping) {
    ++counts.cut_off;
    return;
  }
  counts.longest = std::max(counts.longest, world_.now() - began);
  const HostId host = world_.process_host(process);
  Excuses::Proof& proof = runner->proofs[runner->command];
  if (code == 0) {
    ++counts.passed;
    return excuses_.add_pass(host, began, proof);
  }
  const AttemptTraffic* const traffic = requests_.of(process);
  const bool is_outage = traffic == nullptr || traffic->has_broken_connection ||
                         traffic->has_server_error || traffic->is_waiting() ||
                         (traffic->is_opaque && traffic->text_replies == 0);
  Error& error = runner->error.emplace(began, excuses_.candidates(host, began, proof, is_outage));
  error.is_outage_explained = traffic != nullptr && traffic->has_server_error &&
                              excuses_.explains_outage(host, began, proof);
  // In the setup, `ready` fails until its node has started.
  error.is_disturbed = runner->can_be_excused &&
                       (simulation_.is_setting_up() || excuses_.concerns(error.faults, host));
  ++(error.is_disturbed ? counts.disturbed : counts.failed);
}

void Attempts::process_ended(ProcessId process, bool /*killed*/) {
  Runner* const runner = find(process);
  if (runner != nullptr && std::exchange(runner->running_since, std::nullopt))
    ++counts_.at(runner->command).cut_off;
}

std::vector<sim::RunTotals::Attempts> Attempts::totals() const {
  std::map<std::string, sim::RunTotals::Attempts> counts = counts_;
  for (const auto& [process, runner] : runners_) {
    if (runner.running_since) ++counts.at(runner.command).cut_off;
  }
  std::vector<sim::RunTotals::Attempts> all;
  all.reserve(counts.size());
  for (auto& [command, each] : counts) all.push_back(std::move(each));
  return all;
}

}  // namespace piccolo::programs
