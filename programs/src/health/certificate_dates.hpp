#pragma once

// Names the simulated date in a failure, if it keeps a program from working. That needs two facts.
// A program has read a certificate that is not valid on that date. And that program fails without
// using the network, or its TLS connections with another one end in their handshakes.
//
// If the certificate cannot be seen, as in a key store, an alert takes the place of the first fact.

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "health/certificate_validity.hpp"
#include "health/tls_handshake.hpp"
#include "piccolo/net_sim/detail/dates.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class CertificateDates final : public piccolo::detail::CertificateObserver {
 public:
  explicit CertificateDates(sim::Simulation& simulation);

 private:
  using Date = std::chrono::sys_seconds;
  // When something has last worked and failed.
  struct Outcomes {
    std::optional<Date> worked;
    std::optional<Date> failed;
  };
  struct Reader {
    std::map<std::string, std::vector<CertificateValidity>> files;  // by their paths
    Outcomes exits;
    // It has used the network. If a certificate is the cause, a handshake then shows that.
    bool has_other_cause = false;
  };
  struct Peers {
    Outcomes handshakes;
    bool has_alert = false;
  };
  struct Connection {
    ProcessId client = 0;
    ProcessId server = 0;  // once it has answered
    TlsHandshake handshake = {};
  };

  void certificates_read(ProcessId process, std::string_view path, std::string_view content,
                         const piccolo::detail::TrueWallClock& clock) override;
  void program_exited(ProcessId process, int code) override;
  void accepted(const StreamEnd& end) override { readers_[end.process].has_other_cause = true; }
  void connecting(ProcessId process, const Endpoint& /*remote*/) override {
    readers_[process].has_other_cause = true;
  }
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void closed(const StreamEnd& end) override;

  Date now() const;
  const Reader& reader(ProcessId process) const;
  void conclude(ConnectionId id);
  // These return nothing if the facts do not point to the date.
  std::string explain(bool needs_error_exit) const;
  std::string explain_files(ProcessId process, const Outcomes& outcomes) const;

  World& world_;
  piccolo::detail::TrueWallClock clock_;  // once there is a certificate to compare it with
  std::map<ProcessId, Reader> readers_;
  std::map<std::pair<ProcessId, ProcessId>, Peers> peers_;  // by client and server
  std::map<ConnectionId, Connection> connections_;          // during their handshakes
};

}  // namespace piccolo::programs
