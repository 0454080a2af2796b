#pragma once

// A peer with only IPv4 addresses and a peer with only IPv6 addresses share none, but they can be
// the same if a DNS answer was partial. This keeps such peers from being connected at the same
// time, until the name server says which addresses the answer has left out, if any.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/endpoint.hpp"

namespace piccolo::detail {

class FamilyClaims {
  // Since the epoch of the node's clock. A released header that includes this one must not gain
  // the names of time.hpp.
  using Time = std::chrono::nanoseconds;

  struct Key {
    Address::Family family = Address::Family::v4;
    std::uint16_t port = 0;
    bool is_unknown = false;

    auto operator<=>(const Key&) const = default;
  };
  // What is known about the family that the answer for a name has lacked.
  struct Doubt {
    HostPort name;
    Time until;
    std::optional<std::vector<Endpoint>> addresses;  // set by `settle`
  };
  using Entry = std::pair<const Key, std::optional<Doubt>>;
  using Entries =
      std::multimap<Key, std::optional<Doubt>, std::less<>, block_pool::Allocator<Entry>>;

 public:
  // Lasts until it is destroyed. It is false if it claims nothing.
  class Claim {
   public:
    Claim() noexcept = default;
    Claim(Claim&& other) noexcept
        : owner_(std::exchange(other.owner_, nullptr)), entry_(other.entry_) {}
    Claim& operator=(Claim&&) = delete;
    ~Claim();
    explicit operator bool() const noexcept { return owner_ != nullptr; }

   private:
    friend class FamilyClaims;
    Claim(FamilyClaims& owner, Entries::iterator entry) noexcept : owner_(&owner), entry_(entry) {}

    FamilyClaims* owner_ = nullptr;
    Entries::iterator entry_;
  };

  // Records that a peer at this port is known only by addresses of this family.
  [[nodiscard]] Claim claim_only(Address::Family family, std::uint16_t port);
  // Claims the addresses that a partial answer for the name may have left out, up to a given time.
  // The result is false if a peer at this port is known only by addresses of this family, because
  // it may be the same.
  [[nodiscard]] Claim claim_unknown(Address::Family family, const HostPort& name, Time until);

  // The names whose claims on this family have neither expired nor been settled.
  std::vector<HostPort> names_in_doubt(Address::Family family, std::uint16_t port, Time now) const;
  // Narrows the name's claims on a family to the addresses that it really has there.
  void settle(Address::Family family, const HostPort& name, const std::vector<Endpoint>& addresses);
  // True if a settled claim has this address.
  bool is_taken(const Endpoint& address) const noexcept;

 private:
  Entries entries_;
};

}  // namespace piccolo::detail
