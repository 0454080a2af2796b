#include "piccolo/core/detail/family_claims.hpp"

namespace piccolo::detail {

FamilyClaims::Claim::Claim(FamilyClaims& owner, Key key) : owner_(&owner), key_(key) {
  owner.keys_.insert(key);
}

FamilyClaims::Claim::~Claim() {
  if (owner_ != nullptr) owner_->keys_.erase(owner_->keys_.find(key_));
}

bool FamilyClaims::Claim::is_in_doubt() const noexcept {
  return owner_ != nullptr && owner_->keys_.contains(Key{key_.family, key_.port, true});
}

FamilyClaims::Claim FamilyClaims::claim_only(Address::Family family, std::uint16_t port) {
  return {*this, Key{family, port, false}};
}

FamilyClaims::Claim FamilyClaims::claim_unknown(Address::Family family, std::uint16_t port) {
  if (keys_.contains(Key{family, port, false})) return {};
  return {*this, Key{family, port, true}};
}

}  // namespace piccolo::detail
