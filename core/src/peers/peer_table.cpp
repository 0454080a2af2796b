#include "piccolo/core/detail/peer_table.hpp"

#include <algorithm>

namespace piccolo {

PeerTable::Claim::~Claim() {
  if (table_ == nullptr) return;
  for (const Endpoint& address : addresses_) table_->claimed_.erase(address);
  if (family_) table_->families_.erase(table_->families_.find(*family_));
}

PeerTable::Claim PeerTable::claim(std::span<const Endpoint> addresses) {
  Addresses canonical;
  canonical.reserve(addresses.size());
  for (const Endpoint& address : addresses) canonical.push_back(address.canonical());
  std::sort(canonical.begin(), canonical.end());
  canonical.erase(std::unique(canonical.begin(), canonical.end()), canonical.end());
  for (const Endpoint& address : canonical) {
    if (claimed_.contains(address)) return {};
  }
  claimed_.insert(canonical.begin(), canonical.end());
  std::optional<FamilyClaim> family;
  // The addresses are sorted by family.
  if (!canonical.empty() && canonical.front().address.family() == canonical.back().address.family())
    family = *families_.insert({canonical.front().address.family(), canonical.front().port, false});
  return {*this, std::move(canonical), family};
}

PeerTable::Claim PeerTable::claim_unknown(Address::Family family, std::uint16_t port) {
  if (families_.contains(FamilyClaim{family, port, false})) return {};
  return {*this, Addresses(), *families_.insert({family, port, true})};
}

bool PeerTable::may_be_duplicate(const Claim& claim) const noexcept {
  return claim.family_ &&
         families_.contains(FamilyClaim{claim.family_->family, claim.family_->port, true});
}

}  // namespace piccolo
