#pragma once

// The peers to which this node is connected or connecting. There are never two outgoing streams to
// one peer, even if the configuration lists it twice or under two names.
//
// Two entries are the same peer if they share an address. An entry with only IPv4 addresses and one
// with only IPv6 addresses share none, so the table also records whose addresses are incomplete.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/endpoint.hpp"

namespace piccolo {

class PeerTable {
  using Addresses = std::vector<Endpoint, block_pool::Allocator<Endpoint>>;

  // Describes a claim that has only one address family, or that reserves unknown addresses.
  struct FamilyClaim {
    Address::Family family = Address::Family::v4;
    std::uint16_t port = 0;
    bool is_unknown = false;

    auto operator<=>(const FamilyClaim&) const = default;
  };

 public:
  // Reserves all addresses of one peer until it is destroyed.
  class Claim {
   public:
    Claim() noexcept = default;
    Claim(Claim&& other) noexcept
        : table_(std::exchange(other.table_, nullptr)),
          addresses_(std::move(other.addresses_)),
          family_(other.family_) {}
    Claim& operator=(Claim&&) = delete;
    ~Claim();
    explicit operator bool() const noexcept { return table_ != nullptr; }

   private:
    friend class PeerTable;
    Claim(PeerTable& table, Addresses addresses, std::optional<FamilyClaim> family)
        : table_(&table), addresses_(std::move(addresses)), family_(family) {}
    PeerTable* table_ = nullptr;
    Addresses addresses_;
    std::optional<FamilyClaim> family_;
  };

  // Claims all addresses of a host, or none. The returned claim is false if one of them is already
  // claimed, because then it is the same peer.
  [[nodiscard]] Claim claim(std::span<const Endpoint> addresses);

  // Claims the addresses that a partial DNS answer may have left out. The returned claim is false
  // if a peer at this port is known only by addresses of this family, because it may be the same.
  [[nodiscard]] Claim claim_unknown(Address::Family family, std::uint16_t port);
  // True if the addresses of `claim` could be those that somebody has claimed with `claim_unknown`.
  bool may_be_duplicate(const Claim& claim) const noexcept;

 private:
  std::set<Endpoint, std::less<>, block_pool::Allocator<Endpoint>> claimed_;
  std::multiset<FamilyClaim, std::less<>, block_pool::Allocator<FamilyClaim>> families_;
};

}  // namespace piccolo
