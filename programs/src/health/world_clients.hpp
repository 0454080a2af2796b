#pragma once

// Keeps a C++ world from passing although its clients did nothing. A client that catches its errors
// and keeps running prints no check if it never reaches its server, and so fails none.
// `WorkingClients` does the same for `piccolo run`, which knows more about its clients.

#include <cstddef>
#include <set>
#include <span>
#include <string_view>

#include "checks/checks.hpp"
#include "failed_connects.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

// Create it with `Simulation::keep`, once `build` has returned. The first processes are the nodes,
// and all others that exist then count as clients.
class WorldClients final : public Observer {
 public:
  WorldClients(sim::Simulation& simulation, const Checks& checks, std::size_t nodes);

  // Whether a program has printed a check, or a client has exited with 0 of its own accord.
  bool has_result() const;

 private:
  void listening(ProcessId process, const Endpoint& local) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& error) override;
  void name_unknown(ProcessId process, std::string_view name) override;
  void settled() override;
  void connected(const StreamEnd& end) override { has_connected_ |= is_client(end.process); }
  void accepted(const StreamEnd& end) override { has_connected_ |= is_client(end.process); }
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> data) override;
  void datagram_received(ProcessId process, const Endpoint& from, const Endpoint& to,
                         std::span<const std::byte> data) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;

  bool is_client(ProcessId process) const noexcept { return process >= nodes_ && process < end_; }
  // After a connection has succeeded, it only matters that a client has tried at all.
  bool is_recorded(ProcessId process) const noexcept {
    return is_client(process) && !(has_connected_ && failures_.has_any());
  }
  void require_connection();

  sim::Simulation& simulation_;
  const Checks& checks_;
  const std::size_t nodes_;
  const std::size_t end_;
  std::set<ProcessId> stopping_;
  FailedConnects failures_;
  bool has_connected_ = false;
  bool has_succeeded_ = false;
};

}  // namespace piccolo::programs
