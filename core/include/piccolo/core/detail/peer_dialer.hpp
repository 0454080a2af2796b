#pragma once

// Keeps one host connected, unless it is this node, or is connected under another name.

#include <optional>
#include <span>

#include "piccolo/core/detail/name_watch.hpp"
#include "piccolo/core/detail/peer_table.hpp"
#include "piccolo/core/detail/self.hpp"
#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::detail {

class PeerDialer {
 public:
  PeerDialer(Env& env, HostPort host, const TimingConfig& timing, Duration lookup_interval,
             const Self& self, PeerTable& table)
      : env_(env),
        host_(std::move(host)),
        timing_(timing),
        families_(lookup_interval),
        self_(self),
        table_(table) {}
  virtual ~PeerDialer() = default;
  PeerDialer(const PeerDialer&) = delete;
  PeerDialer& operator=(const PeerDialer&) = delete;

  // Until it is canceled. Ends at once if the host is an address of this node.
  Task<void> run();

 protected:
  // Returns when the connection has ended. After a failure, the next address is tried.
  virtual Task<Result<void>> use(Stream stream) = 0;
  virtual void lookup_failed(const std::error_code& error) = 0;
  virtual void resolved(std::span<const Endpoint> /*addresses*/) {}
  virtual void connect_failed(const std::error_code& error) = 0;  // at all addresses
  // Called when the host is skipped because it is this node, or an alias of a connected peer.
  virtual void left_out(bool /*is_self*/) {}
  // True if the host is known to be this node without a lookup.
  virtual bool is_own_entry() const { return false; }
  // The host is left out as this node, but it has an address of another machine too.
  virtual void hides_other_node(const Endpoint& /*other*/) {}

  // Updates the claim from a new answer, while the host is connected at `remote`. Returns false if
  // the answer shows that another entry has reached the same peer through the other family.
  bool renew_claim(const std::vector<Endpoint>& answer, const Endpoint& remote);

  Env& env_;
  const HostPort host_;
  const bool is_address_ = Address::parse(host_.host).has_value();
  const TimingConfig& timing_;
  FamilyWatch families_;       // only used if the host is a name
  bool has_met_self_ = false;  // set if the current attempt turns out to have reached this node
  bool keeps_claim_ = false;   // between attempts, so that a peer does not change its name

 private:
  enum class Attempt : std::uint8_t {
    failed,     // no address was reachable
    connected,  // a stream was established and has ended
    is_self,    // the host is this node
    claimed,    // another task of this node is connected to this peer
    in_doubt,   // another task may be, but a partial DNS answer does not show it
  };

  // Whether a list of addresses with one family is all that the host has.
  enum class Completeness : std::uint8_t { unknown, certain };

  Task<Attempt> try_host();
  Task<Result<void>> connect_and_use(Endpoint target);
  bool any_is_self(std::span<const Endpoint> targets);
  // Replaces the claim. If that is not possible, it claims nothing and returns the reason.
  std::optional<Attempt> claim(const std::vector<Endpoint>& addresses,
                               Completeness completeness = Completeness::unknown);
  // The same, after asking the name server for the families that answers have lacked.
  Task<std::optional<Attempt>> claim_after_asking(std::vector<Endpoint> addresses);
  void release() noexcept;
  std::vector<HostPort> names_in_doubt(const std::vector<Endpoint>& addresses) const;

  const Self& self_;
  PeerTable& table_;
  std::optional<PeerTable::Claim> claim_;
  std::optional<FamilyClaims::Claim> doubt_;  // on the addresses that the answer may have left out
  bool was_self_ = false;
};

// The machine's addresses. If they cannot be listed, it finds out which of `targets` are among
// them.
std::vector<Address> own_addresses(Env& env, std::span<const Endpoint> targets);

// Tries the port, and then the next higher ones up to `last_port`, while they are in use.
Result<Listener> bind_first_free(Env& env, Endpoint at, std::uint16_t last_port = UINT16_MAX);
Task<Result<Endpoint>> resolve_bind_host(Env& env, const DiscoveryConfig& config);

}  // namespace piccolo::detail
