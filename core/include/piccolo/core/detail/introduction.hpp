#pragma once

// What the RPC server of a peer set's member tells its clients about itself, so that they notice
// when a stale name or a forwarder has led them to the wrong member. The set hands it to the server
// together with the listener.
//
// That is `PeerOptions::identity` if the user has set one. Otherwise it is the node's *own
// entries*: those of `hosts` that stand for this node. DNS cannot simply be asked for them, because
// a stale answer misleads this node just as it misleads the others. So they are found like this:
//
// * An address, or `localhost`, cannot be stale. It is an own entry if it leads to this node.
// * If exactly one name is the machine's hostname and has led to this node, it is the only own
//   name, whatever DNS says later. That ends if the set joins another machine under that name.
// * Otherwise a name is an own entry if it has always led to this node. One that has led elsewhere
//   before only counts if no other name leads here.

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/core/detail/peer_list.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::detail {

class Introduction {
 public:
  // The list must outlive it.
  Introduction(Env& env, const PeerList& list, std::string identity, const Endpoint& bound);

  static void attach(Listener& listener, const std::shared_ptr<const Introduction>& own) noexcept {
    listener.introduction_ = own;
  }
  // Empty unless the listener comes from a peer set that still exists.
  static std::weak_ptr<const Introduction> of(const Listener& listener) noexcept {
    return listener.introduction_;
  }

  const std::string& identity() const noexcept { return identity_; }
  // A random number that tells this node from another one that has the same own entry.
  std::uint64_t instance() const noexcept { return instance_; }
  bool is_own(const HostPort& entry) const { return is_own(entry, entry_of_hostname()); }
  // The own entries for a client that has connected to `local`. Those that name the loopback are
  // left out if the client is on another machine, where they have another meaning.
  std::vector<HostPort> entries_for(const Endpoint& local) const;

  // The set reports what it finds out about each entry.
  void leads_here(const HostPort& entry, bool has_led_elsewhere);
  void no_longer_leads_here(const HostPort& entry) noexcept { confirmed_.erase(entry); }
  void has_joined(const HostPort& entry) noexcept { of_hostname_.erase(entry); }

 private:
  bool matches_hostname(const HostPort& entry) const;
  std::optional<HostPort> entry_of_hostname() const;
  bool is_own(const HostPort& entry, const std::optional<HostPort>& of_hostname) const;

  const PeerList& list_;
  const std::string identity_;
  const std::string hostname_;  // empty if it says nothing about this node
  const std::uint16_t port_;
  const std::uint64_t instance_;
  std::set<HostPort> confirmed_;    // the own entries, as far as their addresses tell
  std::set<HostPort> of_hostname_;  // the entries that match the hostname, and have led here
};

}  // namespace piccolo::detail
