#pragma once

// Recognises common mistakes in how a test is set up, and names the key that mends each: a constant
// address on the loopback, a test that shares its server's host, and an uncaught C++ exception.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "health_facts.hpp"

namespace piccolo::programs {

class ClientAdvice final : public Observer {
 public:
  // The arguments must outlive this.
  ClientAdvice(sim::Simulation& simulation, const HealthFacts& facts);

 private:
  using HostAndPort = std::pair<HostId, std::uint16_t>;

  void listening(ProcessId process, const Endpoint& local) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& error) override;
  void accepted(const StreamEnd& /*end*/) override { has_connection_ = true; }
  bool tolerates_crash(ProcessId process, std::string_view what) override;

  const RunProcesses::Client* client_of(ProcessId process) const;
  std::string about_localhost() const;
  void warn_without_links();

  sim::Simulation& simulation_;
  World& world_;
  const HealthFacts& facts_;
  std::set<HostAndPort> listeners_;
  std::map<HostAndPort, const RunProcesses::Client*> refused_;  // on their own loopback
  bool has_connection_ = false;
};

}  // namespace piccolo::programs
