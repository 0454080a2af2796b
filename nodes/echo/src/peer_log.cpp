#include "piccolo/node/detail/peer_log.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::detail {
namespace {

bool share_an_address(std::span<const Endpoint> some, std::span<const Endpoint> others) {
  return std::ranges::find_first_of(some, others) != some.end();
}

}  // namespace

PeerLog::Peer& PeerLog::peer_of(const HostPort& host) {
  const auto found = std::ranges::find(peers_, host, &Peer::host);
  if (found != peers_.end()) return *found;
  return peers_.emplace_back(Peer{.host = host, .addresses = {}});
}

PeerLog::Peer* PeerLog::peer_at(const Endpoint& address) {
  const auto found = std::ranges::find_if(peers_, [&address](const Peer& peer) {
    return std::ranges::count(peer.addresses, address.canonical()) > 0;
  });
  return found == peers_.end() ? nullptr : &*found;
}

void PeerLog::share_state(const Peer& from) {
  for (Peer& other : peers_) {
    if (share_an_address(other.addresses, from.addresses)) other.state = from.state;
  }
}

void PeerLog::set_up(Logger& log, Peer& peer) {
  const State before = std::exchange(peer.state, State::up);
  share_state(peer);
  if (before == State::up) return;
  log.info("{} to peer [{}]", before == State::lost ? "Reconnected" : "Connected", peer.host);
}

void PeerLog::set_down(Logger& log, Peer& peer, std::string_view why,
                       const std::error_code& error) {
  if (peer.state == State::never_reached || peer.state == State::lost) return;
  const bool was_up = peer.state == State::up;
  peer.state = was_up ? State::lost : State::never_reached;
  share_state(peer);
  log.warn("{} peer [{}]: {} ({})", was_up ? "Lost" : "Cannot reach", peer.host, why,
           in_words(error));
}

void PeerLog::lookup_failed(Logger& log, const HostPort& host, const std::error_code& error) {
  if (!log.enabled(LogLevel::warn) || is_canceled(error)) return;
  Peer& peer = peer_of(host);
  peer.addresses.clear();  // another entry may still reach them
  set_down(log, peer, "the lookup failed", error);
}

void PeerLog::resolved(const Logger& log, const HostPort& host,
                       std::span<const Endpoint> addresses) {
  if (!log.enabled(LogLevel::warn)) return;
  Peer& peer = peer_of(host);
  peer.addresses.clear();
  for (const Endpoint& address : addresses) peer.addresses.push_back(address.canonical());
  for (const Peer& other : peers_) {
    if (&other == &peer || other.state == State::unknown) continue;
    if (share_an_address(other.addresses, peer.addresses)) peer.state = other.state;
  }
}

void PeerLog::connect_failed(Logger& log, const HostPort& host, const std::error_code& error) {
  if (!log.enabled(LogLevel::warn) || is_canceled(error)) return;
  set_down(log, peer_of(host), "connecting failed", error);
}

void PeerLog::echoed(Logger& log, const Endpoint& address) {
  Peer* const peer = peer_at(address);
  if (peer == nullptr) return;
  peer->has_echoed = true;
  set_up(log, *peer);
}

void PeerLog::ended(Logger& log, const Endpoint& address, const std::error_code& error,
                    bool was_idle) {
  Peer* const peer = peer_at(address);
  if (peer == nullptr || is_canceled(error)) return;
  const bool has_echoed = std::exchange(peer->has_echoed, false);
  if (!error || (has_echoed && was_idle)) {
    set_up(log, *peer);  // a replacement of `talk_to_peer` reports no echo
  } else {
    set_down(log, *peer, has_echoed ? "the connection broke" : "no correct echo", error);
  }
}

void PeerLog::forget(const HostPort& host) {
  std::erase_if(peers_, [&host](const Peer& peer) { return peer.host == host; });
}

}  // namespace piccolo::detail
