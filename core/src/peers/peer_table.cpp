#include "piccolo/core/detail/peer_table.hpp"

#include <algorithm>

namespace piccolo {

PeerTable::Claim::~Claim() {
  if (table_ == nullptr) return;
  for (const Endpoint& address : addresses_) table_->claimed_.erase(address);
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
  // The addresses are sorted by family.
  const bool has_one_family =
      !canonical.empty() && canonical.front().address.family() == canonical.back().address.family();
  detail::FamilyClaims::Claim family =
      has_one_family
          ? families_.claim_only(canonical.front().address.family(), canonical.front().port)
          : detail::FamilyClaims::Claim();
  claimed_.insert(canonical.begin(), canonical.end());
  return {*this, std::move(canonical), std::move(family)};
}

}  // namespace piccolo
