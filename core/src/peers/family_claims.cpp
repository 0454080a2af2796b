#include "piccolo/core/detail/family_claims.hpp"

#include "piccolo/core/detail/name_watch.hpp"

namespace piccolo::detail {

FamilyClaims::Claim::Claim(FamilyClaims& owner, Key key) : owner_(&owner), key_(std::move(key)) {
  owner.keys_.insert(key_);
}

FamilyClaims::Claim::~Claim() {
  if (owner_ != nullptr) owner_->keys_.erase(owner_->keys_.find(key_));
}

FamilyClaims::Claim FamilyClaims::claim_only(Address::Family family, std::uint16_t port) {
  return {*this, Key{family, port, {}}};
}

FamilyClaims::Claim FamilyClaims::claim_unknown(Address::Family family, const HostPort& name) {
  Key key{family, name.port, name.host};
  if (keys_.contains(Key{family, name.port, {}}) && !absent_.contains(key)) return {};
  return {*this, std::move(key)};
}

std::vector<HostPort> FamilyClaims::names_in_doubt(Address::Family family,
                                                   std::uint16_t port) const {
  std::vector<HostPort> names;
  for (auto key = keys_.upper_bound(Key{family, port, {}});
       key != keys_.end() && key->family == family && key->port == port; ++key) {
    if (!absent_.contains(*key)) names.emplace_back(key->name, port);
  }
  return names;
}

Task<bool> FamilyClaims::confirm_absence(Env& env, const TimingConfig& timing, HostPort name,
                                         Address::Family family) {
  const Answer part = co_await look_up_family(env, name, timing, family);
  if (part ? has_family(*part, family) : part.error() != Errc::host_not_found) co_return false;
  // The name server may have denied the whole name for a moment, which says nothing about a family.
  const Answer whole = co_await look_up(env, name, timing);
  if (!whole || has_family(*whole, family)) co_return false;
  absent_.insert(Key{family, name.port, name.host});
  co_return true;
}

void FamilyClaims::forget(const HostPort& name) noexcept {
  std::erase_if(absent_,
                [&name](const Key& key) { return key.name == name.host && key.port == name.port; });
}

}  // namespace piccolo::detail
