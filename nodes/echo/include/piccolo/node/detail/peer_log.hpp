#pragma once

// Logs each change of a peer's state, once. A peer is up from its first echo, and down from a
// failed attempt or a broken connection. Entries of `hosts` that share an address are one peer.

#include <cstdint>
#include <span>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/logger.hpp"

namespace piccolo::detail {

// Does nothing if warnings are not logged. Canceled operations change no state.
class PeerLog {
 public:
  // An attempt begins with one of these two.
  void lookup_failed(Logger& log, const HostPort& host, const std::error_code& error);
  void resolved(const Logger& log, const HostPort& host, std::span<const Endpoint> addresses);

  // No address of the host has accepted a connection.
  void connect_failed(Logger& log, const HostPort& host, const std::error_code& error);
  // The first echo of a connection has arrived.
  void echoed(Logger& log, const Endpoint& address);
  // `error` is empty if the connection ended as planned. `was_idle`: the peer has closed it because
  // it had no traffic.
  void ended(Logger& log, const Endpoint& address, const std::error_code& error, bool was_idle);
  // The host is no longer a peer. If it returns, it is a new one.
  void forget(const HostPort& host);

 private:
  enum class State : std::uint8_t { unknown, never_reached, up, lost };
  struct Peer {
    HostPort host;                    // as in the configuration
    std::vector<Endpoint> addresses;  // canonical; from the last lookup
    State state = State::unknown;
    bool has_echoed = false;  // on the current connection
  };

  Peer& peer_of(const HostPort& host);
  Peer* peer_at(const Endpoint& address);
  void share_state(const Peer& from);
  void set_up(Logger& log, Peer& peer);
  void set_down(Logger& log, Peer& peer, std::string_view why, const std::error_code& error);

  std::vector<Peer> peers_;  // one for each distinct entry
};

}  // namespace piccolo::detail
