#include "keyspace/tombstones.hpp"

#include <algorithm>

#include "keyspace/hash.hpp"

namespace piccolo::store {
namespace {

std::uint64_t digest_of_slot(const Tombstones::Slot& slot) noexcept {
  return slot.revision == 0 ? 0 : mixed(mixed(slot.hash, slot.revision), slot.revision_of_others);
}

}  // namespace

void Tombstones::add(std::uint64_t hash, std::uint64_t revision) {
  Slot slot = slot_of(hash);
  if (slot.hash != hash) {
    slot.revision_of_others = std::max(slot.revision_of_others, std::min(slot.revision, revision));
  }
  if (revision > slot.revision) {
    slot.hash = hash;
    slot.revision = revision;
  }
  put(slot);
}

std::uint64_t Tombstones::revision_of(std::uint64_t hash) const noexcept {
  const Slot slot = slot_of(hash);
  return slot.hash == hash ? slot.revision : slot.revision_of_others;
}

void Tombstones::put_for(std::uint64_t hash, const Slot& slot) {
  slots_.resize(slot_count);
  Slot& old = slots_[hash % slot_count];
  digest_ += digest_of_slot(slot) - digest_of_slot(old);
  old = slot;
}

}  // namespace piccolo::store
