#pragma once

// Recovery of only some hosts (an idea from TigerBeetle): they must make progress while the others
// stay isolated, paused or without power.

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "run/simulation_impl.hpp"

namespace piccolo::sim {

std::string to_line(const BrokenHost& broken, std::string_view host_name);  // "n3 cut off"
// The error is one line that begins with the place.
std::expected<std::vector<BrokenHost>, std::string> parse_broken(
    const Simulation::Impl& simulation);

class CoreLiveness {
 public:
  explicit CoreLiveness(Simulation::Impl& simulation) noexcept : sim_(simulation) {}

  // The hosts that stay faulty, chosen by the scenario or the seed. Empty: all hosts recover. Call
  // it after the world is built.
  std::vector<BrokenHost> choose() const;
  void inject(const std::vector<BrokenHost>& broken);
  // Heals these hosts as well, before all programs are stopped.
  void heal();
  std::string description() const;  // for the log

 private:
  std::vector<BrokenHost::Way> ways_to_choose() const;
  bool wanted() const;
  std::vector<BrokenHost> draw() const;
  void break_host(const BrokenHost& broken);
  void pause_all(HostId host);
  void kill_all(HostId host);

  Simulation::Impl& sim_;
};

}  // namespace piccolo::sim
