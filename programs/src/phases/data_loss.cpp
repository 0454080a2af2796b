#include "data_loss.hpp"

#include <limits>
#include <string>

namespace piccolo::programs {

DataLoss::DataLoss(sim::Simulation& simulation, const RunProcesses& processes, const Checks& checks)
    : simulation_(simulation), world_(simulation.world()), processes_(processes), checks_(checks) {
  world_.add_observer(*this);
  simulation_.counter(std::string(lost_calls_counter), [this] { return lost_calls_; });
}

void DataLoss::destroy() {
  for (const auto& [host, image] : images_) {
    world_.power_off(host);
    restore_image(world_, host, image);
    world_.power_on(host);
  }
  for (const RunProcesses::Node& node : processes_.nodes) world_.start(node.run);
}

// The clients start when the setup ends.
void DataLoss::process_started(ProcessId process) {
  if (!images_.empty() || processes_.clients.empty() || process != processes_.clients.front().run)
    return;
  for (const RunProcesses::Node& node : processes_.nodes) {
    const HostId host = world_.process_host(node.run);
    if (!images_.contains(host)) images_[host] = take_image(world_, host);
  }
}

void DataLoss::program_wrote(ProcessId /*process*/, const ProgramLine& /*line*/) {
  constexpr std::uint64_t losses_max = 8;
  if (simulation_.is_setting_up()) next_write_ = checks_.acknowledged_writes() + 1;
  if (simulation_.healed() || lost_calls_ == losses_max ||
      checks_.acknowledged_writes() < next_write_)
    return;
  next_write_ = std::numeric_limits<std::uint64_t>::max();
  world_.at(world_.now(), [this] { destroy_between_calls(); });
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
