#pragma once

// Checks `retry_pace` from outside: between two attempts to reach a peer, a node waits as long as
// its back-off says, neither less nor more.

#include <map>
#include <string>
#include <utility>

#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

class ClusterTiming final : public Observer {
 public:
  // `one_entry`: the configuration lists each peer once, by its address. Otherwise the time between
  // attempts is not checked, because a name may lead elsewhere, and two entries may share a peer.
  ClusterTiming(Simulation& sim, const TimingConfig& timing, bool one_entry);

  // Describes the first node that retried too early; empty if none did. Nodes that are stopping may
  // do this.
  const std::string& early_retry() const noexcept { return early_retry_; }

  void process_ended(ProcessId process, bool killed) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& code) override;
  void connected(const StreamEnd& end) override;
  void closed(const StreamEnd& end) override;

 private:
  struct Attempt {
    enum class State : std::uint8_t { started, connected, ended } state = State::started;
    TimePoint since;
    Duration backoff{0};  // the wait after this attempt, without jitter
    // After a handshake that ended as late as the timeout, the node may not have reset its backoff.
    bool is_backoff_known = true;
  };

  void end_attempt(ProcessId process, const Endpoint& remote);
  Duration until_over(const Attempt& attempt) const noexcept;
  void check_not_early(ProcessId process, const Endpoint& remote, const Attempt& attempt);
  void check_not_late(ProcessId process, const Endpoint& remote, const Attempt& attempt);

  Simulation& sim_;
  World& world_;
  const TimingConfig timing_;
  const bool one_entry_;
  std::map<std::pair<ProcessId, Endpoint>, Attempt> attempts_;  // the last one for each peer
  std::string early_retry_;
};

}  // namespace piccolo::sim
