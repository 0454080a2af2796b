#pragma once

// Remembers the last revisions of removed keys in a fixed amount of memory, for WATCH. Keys share
// slots. A slot knows its newest key exactly, and of the others only the highest revision.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace piccolo::store {

class Tombstones {
 public:
  struct Slot {
    std::uint64_t hash = 0;
    std::uint64_t revision = 0;  // 0: the slot is empty
    std::uint64_t revision_of_others = 0;
  };

  // `hash`: of the key, and the same on every member.
  void add(std::uint64_t hash, std::uint64_t revision);
  // At least the revision that the key had when it was last removed.
  std::uint64_t revision_of(std::uint64_t hash) const noexcept;

  std::uint64_t digest() const noexcept { return digest_; }
  std::span<const Slot> slots() const noexcept { return slots_; }
  void put(const Slot& slot) { put_for(slot.hash, slot); }

  // The slot that `add` changes for this key, and how to put it back.
  Slot slot_of(std::uint64_t hash) const noexcept {
    return slots_.empty() ? Slot{} : slots_[hash % slot_count];
  }
  void put_for(std::uint64_t hash, const Slot& slot);

 private:
  static constexpr std::size_t slot_count = 4096;

  std::vector<Slot> slots_;  // empty until the first one is needed
  std::uint64_t digest_ = 0;
};

}  // namespace piccolo::store
