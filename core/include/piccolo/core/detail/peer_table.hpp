#pragma once

// The peers to which this node is connected or connecting. There are never two outgoing streams to
// one peer, even if the configuration lists it twice or under two names.

#include <algorithm>
#include <functional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/detail/family_claims.hpp"
#include "piccolo/core/endpoint.hpp"

namespace piccolo {

class PeerTable {
  using Addresses = std::vector<Endpoint, block_pool::Allocator<Endpoint>>;

 public:
  // Reserves all addresses of one peer until it is destroyed.
  class Claim {
   public:
    Claim() noexcept = default;
    Claim(Claim&& other) noexcept
        : table_(std::exchange(other.table_, nullptr)),
          addresses_(std::move(other.addresses_)),
          family_(std::move(other.family_)) {}
    Claim& operator=(Claim&&) = delete;
    ~Claim();
    explicit operator bool() const noexcept { return table_ != nullptr; }

   private:
    friend class PeerTable;
    Claim(PeerTable& table, Addresses addresses, detail::FamilyClaims::Claim family)
        : table_(&table), addresses_(std::move(addresses)), family_(std::move(family)) {}
    PeerTable* table_ = nullptr;
    Addresses addresses_;
    detail::FamilyClaims::Claim family_;  // false if the addresses have both families
  };

  // Claims all addresses of a host, or none. The returned claim is false if one of them is already
  // claimed, because then it is the same peer.
  [[nodiscard]] Claim claim(std::span<const Endpoint> addresses);

  detail::FamilyClaims& families() noexcept { return families_; }

 private:
  std::set<Endpoint, std::less<>, block_pool::Allocator<Endpoint>> claimed_;
  detail::FamilyClaims families_;
};

}  // namespace piccolo
