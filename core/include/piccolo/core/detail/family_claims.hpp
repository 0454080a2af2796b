#pragma once

// A peer with only IPv4 addresses and a peer with only IPv6 addresses share none, but they can be
// the same if a DNS answer was partial. This keeps such peers from being connected at the same
// time.

#include <cstdint>
#include <functional>
#include <set>
#include <utility>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/endpoint.hpp"

namespace piccolo::detail {

class FamilyClaims {
  struct Key {
    Address::Family family = Address::Family::v4;
    std::uint16_t port = 0;
    bool is_unknown = false;

    auto operator<=>(const Key&) const = default;
  };

 public:
  // Lasts until it is destroyed. It is false if it claims nothing.
  class Claim {
   public:
    Claim() noexcept = default;
    Claim(Claim&& other) noexcept
        : owner_(std::exchange(other.owner_, nullptr)), key_(other.key_) {}
    Claim& operator=(Claim&&) = delete;
    ~Claim();
    explicit operator bool() const noexcept { return owner_ != nullptr; }

    // For the result of `claim_only`: true if the peer may be at addresses that somebody else has
    // claimed with `claim_unknown`.
    bool is_in_doubt() const noexcept;

   private:
    friend class FamilyClaims;
    Claim(FamilyClaims& owner, Key key);

    FamilyClaims* owner_ = nullptr;
    Key key_;
  };

  // Records that a peer at this port is known only by addresses of this family.
  [[nodiscard]] Claim claim_only(Address::Family family, std::uint16_t port);
  // Claims the addresses that a partial answer may have left out. The result is false if a peer at
  // this port is known only by addresses of this family, because it may be the same.
  [[nodiscard]] Claim claim_unknown(Address::Family family, std::uint16_t port);

 private:
  std::multiset<Key, std::less<>, block_pool::Allocator<Key>> keys_;
};

}  // namespace piccolo::detail
