#include "data_loss.hpp"

#include <algorithm>
#include <limits>
#include <string>

#include "run/run_facts.hpp"

namespace piccolo::programs {

DataLoss::DataLoss(sim::Simulation& simulation, const RunProcesses& processes, const Checks& checks)
    : simulation_(simulation), world_(simulation.world()), processes_(processes), checks_(checks) {
  world_.add_observer(*this);
  simulation_.counter(std::string(conclusive_history_counter), [this] {
    return has_read_lost_key_ || (lost_calls_ > 0 && !reads_written_keys_) ? 1U : 0U;
  });
  simulation_.counter(std::string(conclusive_transactions_counter), [this] {
    const auto spans_loss = [this](const sim::ListTransaction& writer,
                                   const sim::ListTransaction& reader) {
      const auto loss = std::ranges::upper_bound(losses_, writer.ended);
      return writer.outcome == sim::ListTransaction::Outcome::committed && loss != losses_.end() &&
             *loss <= reader.began;
    };
    return checks_.transactions().has_read_append(spans_loss) ? 1U : 0U;
  });
}

void DataLoss::destroy() {
  simulation_.facts().excuse_all_from(world_.now());
  losses_.push_back(checks_.transactions().position());
  if (disks_) disks_->restart_nodes();
}

// The clients start when the setup ends.
void DataLoss::process_started(ProcessId process) {
  if (disks_ || processes_.clients.empty() || process != processes_.clients.front().run) return;
  std::vector<ProcessId> nodes;
  nodes.reserve(processes_.nodes.size());
  for (const RunProcesses::Node& node : processes_.nodes) nodes.push_back(node.run);
  disks_.emplace(world_, nodes);
}

void DataLoss::program_wrote(ProcessId process, const ProgramLine& line) {
  constexpr std::uint64_t losses_max = 8;
  if (const auto text = check_text_of(line.text)) {
    if (const auto check = parse_check_line(*text)) follow_call(process, *check);
  }
  if (simulation_.is_setting_up()) next_write_ = checks_.acknowledged_writes() + 1;
  if (simulation_.healed() || lost_calls_ == losses_max ||
      checks_.acknowledged_writes() < next_write_)
    return;
  next_write_ = std::numeric_limits<std::uint64_t>::max();
  lost_keys_ = written_keys_;
  world_.at(world_.now(), [this] { destroy_between_calls(); });
}

void DataLoss::follow_call(ProcessId process, const CheckLine& line) {
  if (line.row->keyword == "@call") {
    const std::string& verb = line.fields[1];
    const std::string& key = line.fields[2];
    reads_written_keys_ |= verb == "cas" || (verb == "read" && written_keys_.contains(key));
    if (verb != "read") lost_keys_.erase(key);
    calls_[{process, line.fields[0]}] = {key, verb == "write", lost_keys_.contains(key)};
  } else if (line.row->keyword == "@return") {
    const auto call = calls_.extract({process, line.fields[0]});
    if (call.empty() || simulation_.is_setting_up()) return;
    const OpenCall& ended = call.mapped();
    has_read_lost_key_ |= ended.reads_lost_key && lost_keys_.contains(ended.key);
    if (!ended.is_write) return;
    written_keys_.insert(ended.key);
    lost_keys_.erase(ended.key);
  }
}

// The clients wait while the nodes restart, so that their next read can succeed.
void DataLoss::destroy_between_calls() {
  ++lost_calls_;
  for (const RunProcesses::Client& client : processes_.clients)
    pauses_.push_back(world_.inject(Pause{client.run}));
  destroy();
  world_.at(world_.now() + std::chrono::milliseconds(500), [this] {
    pauses_.clear();
    next_write_ = checks_.acknowledged_writes() + lost_calls_;
  });
}

}  // namespace piccolo::programs
