#include "keyspace/table.hpp"

#include <algorithm>

#include "keyspace/hash.hpp"

namespace piccolo::store {
namespace {

// The tag of a slot: whether it has an entry, and if so, a part of the hash.
constexpr std::uint8_t free_slot = 0;
constexpr std::uint8_t erased_slot = 1;  // searches go on behind it

std::uint8_t tag_of(std::uint64_t hash) noexcept {
  return static_cast<std::uint8_t>(std::max<std::uint64_t>(hash >> 32 & 0xff, erased_slot + 1));
}

}  // namespace

std::uint32_t Table::home_of(std::uint64_t hash) const noexcept {
  return static_cast<std::uint32_t>((hash & 0xffff'ffff) * capacity_ >> 32);
}

Entry* Table::find(std::uint64_t hash, std::string_view key) const noexcept {
  if (size_ == 0) return nullptr;
  const std::uint8_t tag = tag_of(hash);
  const std::uint8_t* const all = tags();
  for (std::uint32_t slot = home_of(hash); all[slot] != free_slot; slot = after(slot)) {
    if (all[slot] == tag && slots_[slot].key() == key) return slots_ + slot;
  }
  return nullptr;
}

void Table::prefetch_slot(std::uint64_t hash) const noexcept {
  __builtin_prefetch(tags() + home_of(hash));
  __builtin_prefetch(slots_ + home_of(hash));
}

void Table::prefetch_entry(std::uint64_t hash) const noexcept {
  if (size_ == 0) return;
  const std::uint8_t* const all = tags();
  for (std::uint32_t slot = home_of(hash); all[slot] != free_slot; slot = after(slot)) {
    if (all[slot] == tag_of(hash)) return slots_[slot].prefetch();
  }
}

void Table::insert(std::uint64_t hash, Entry entry, std::uint64_t seed) {
  // At most 7 of 8 slots are used, so a search ends soon.
  if ((std::uint64_t{used_} + 1) * 8 > std::uint64_t{capacity_} * 7) rebuild(seed);
  put(hash, entry);
}

void Table::put(std::uint64_t hash, Entry entry) noexcept {
  std::uint32_t slot = home_of(hash);
  while (tags()[slot] > erased_slot) slot = after(slot);
  if (tags()[slot] == free_slot) ++used_;
  tags()[slot] = tag_of(hash);
  slots_[slot] = entry;
  ++size_;
}

void Table::erase(const Entry* entry) noexcept {
  tags()[entry - slots_] = erased_slot;
  --size_;
}

// Makes room for about half as many entries again, and removes erased slots.
void Table::rebuild(std::uint64_t seed) {
  const std::vector<Entry> old = entries();
  const std::uint32_t capacity = (size_ + 4) / 4 * 7;
  // The tags need one byte each.
  Entry* const slots = new Entry[capacity + (capacity + sizeof(Entry) - 1) / sizeof(Entry)];
  delete[] slots_;
  slots_ = slots;
  capacity_ = capacity;
  size_ = 0;
  used_ = 0;
  std::fill_n(tags(), capacity, free_slot);
  for (const Entry entry : old) put(hash_of(entry.key(), seed), entry);
}

std::vector<Entry> Table::entries() const {
  std::vector<Entry> all;
  all.reserve(size_);
  for (std::uint32_t slot = 0; slot < capacity_; ++slot) {
    if (tags()[slot] > erased_slot) all.push_back(slots_[slot]);
  }
  return all;
}

std::vector<Entry> Table::take_entries() {
  std::vector<Entry> all = entries();
  delete[] slots_;
  slots_ = nullptr;
  capacity_ = size_ = used_ = 0;
  return all;
}

}  // namespace piccolo::store
