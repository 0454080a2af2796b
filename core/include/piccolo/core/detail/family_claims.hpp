#pragma once

// A peer with only IPv4 addresses and a peer with only IPv6 addresses share none, but they can be
// the same if a DNS answer was partial. This keeps such peers from being connected at the same
// time, until the name server confirms that the name really has only one family.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::detail {

class FamilyClaims {
  struct Key {
    Address::Family family = Address::Family::v4;
    std::uint16_t port = 0;
    std::string name;  // whose answer lacks the family; empty for `claim_only`

    auto operator<=>(const Key&) const = default;
  };

 public:
  // Lasts until it is destroyed. It is false if it claims nothing.
  class Claim {
   public:
    Claim() noexcept = default;
    Claim(Claim&& other) noexcept
        : owner_(std::exchange(other.owner_, nullptr)), key_(std::move(other.key_)) {}
    Claim& operator=(Claim&&) = delete;
    ~Claim();
    explicit operator bool() const noexcept { return owner_ != nullptr; }

   private:
    friend class FamilyClaims;
    Claim(FamilyClaims& owner, Key key);

    FamilyClaims* owner_ = nullptr;
    Key key_;
  };

  // Records that a peer at this port is known only by addresses of this family.
  [[nodiscard]] Claim claim_only(Address::Family family, std::uint16_t port);
  // Claims the addresses that a partial answer for the name may have left out. The result is false
  // if a peer at this port is known only by addresses of this family, because it may be the same.
  [[nodiscard]] Claim claim_unknown(Address::Family family, const HostPort& name);
  // The names that may have addresses of this family which their answers have left out.
  std::vector<HostPort> names_in_doubt(Address::Family family, std::uint16_t port) const;

  // Asks the name server whether the name has no address of this family. If that is certain, it
  // returns true, and the name's claims on the family no longer hold anybody up.
  Task<bool> confirm_absence(Env& env, const TimingConfig& timing, HostPort name,
                             Address::Family family);
  // Drops what `confirm_absence` has found out about a name.
  void forget(const HostPort& name) noexcept;

 private:
  std::multiset<Key, std::less<>, block_pool::Allocator<Key>> keys_;
  std::set<Key> absent_;
};

}  // namespace piccolo::detail
