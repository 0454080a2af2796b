#include "piccolo/core/detail/family_claims.hpp"

#include <algorithm>

namespace piccolo::detail {

FamilyClaims::Claim::~Claim() {
  if (owner_ != nullptr) owner_->entries_.erase(entry_);
}

FamilyClaims::Claim FamilyClaims::claim_only(Address::Family family, std::uint16_t port) {
  return {*this, entries_.emplace(Key{family, port, false}, std::nullopt)};
}

FamilyClaims::Claim FamilyClaims::claim_unknown(Address::Family family, const HostPort& name,
                                                Time until) {
  if (entries_.contains(Key{family, name.port, false})) return {};
  return {*this, entries_.emplace(Key{family, name.port, true}, Doubt{name, until, std::nullopt})};
}

std::vector<HostPort> FamilyClaims::names_in_doubt(Address::Family family, std::uint16_t port,
                                                   Time now) const {
  std::vector<HostPort> names;
  for (auto [each, end] = entries_.equal_range(Key{family, port, true}); each != end; ++each) {
    const std::optional<Doubt>& doubt = each->second;
    if (doubt && !doubt->addresses && now < doubt->until) names.push_back(doubt->name);
  }
  return names;
}

void FamilyClaims::settle(Address::Family family, const HostPort& name,
                          const std::vector<Endpoint>& addresses) {
  for (auto [each, end] = entries_.equal_range(Key{family, name.port, true}); each != end; ++each) {
    std::optional<Doubt>& doubt = each->second;
    if (doubt && doubt->name == name) doubt->addresses = addresses;
  }
}

bool FamilyClaims::is_taken(const Endpoint& address) const noexcept {
  const Endpoint canonical = address.canonical();
  const auto [first, end] =
      entries_.equal_range(Key{canonical.address.family(), canonical.port, true});
  return std::any_of(first, end, [&canonical](const Entry& each) {
    const std::optional<Doubt>& doubt = each.second;
    return doubt && doubt->addresses &&
           std::ranges::count(*doubt->addresses, canonical, &Endpoint::canonical) > 0;
  });
}

}  // namespace piccolo::detail
