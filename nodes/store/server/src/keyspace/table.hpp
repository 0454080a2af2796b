#pragma once

// A hash table of entries, with linear probing. A tag of one byte for each slot avoids most looks
// at entries that have another key. Needs about 13 bytes for each entry.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "keyspace/entry.hpp"

namespace piccolo::store {

class Table {
 public:
  Table() noexcept = default;
  // The owner of a table releases its entries.
  ~Table() { delete[] slots_; }
  Table(const Table&) = delete;
  Table& operator=(const Table&) = delete;

  std::uint32_t size() const noexcept { return size_; }

  // `hash` is that of the key. Null if the key is missing. The pointer is valid until the next
  // `insert`.
  Entry* find(std::uint64_t hash, std::string_view key) const noexcept;
  // The key must be missing. `seed` is that of all hashes.
  void insert(std::uint64_t hash, Entry entry, std::uint64_t seed);
  // `entry` comes from `find`.
  void erase(const Entry* entry) noexcept;

  // Ask the processor for what `find` will read. The second needs what the first has loaded.
  void prefetch_slot(std::uint64_t hash) const noexcept;
  void prefetch_entry(std::uint64_t hash) const noexcept;

  std::vector<Entry> entries() const;
  // Empties the table. The caller then owns the entries.
  std::vector<Entry> take_entries();

  std::uint32_t snapshot = 0;  // for Snapshot: the last one that has taken the entries

 private:
  std::uint32_t home_of(std::uint64_t hash) const noexcept;
  std::uint32_t after(std::uint32_t slot) const noexcept {
    return slot + 1 == capacity_ ? 0 : slot + 1;
  }
  void put(std::uint64_t hash, Entry entry) noexcept;
  void rebuild(std::uint64_t seed);

  // One byte for each slot, behind the slots.
  std::uint8_t* tags() const noexcept {
    return reinterpret_cast<std::uint8_t*>(slots_ + capacity_);
  }

  Entry* slots_ = nullptr;
  std::uint32_t capacity_ = 0;
  std::uint32_t size_ = 0;
  std::uint32_t used_ = 0;  // slots that are not free
};

}  // namespace piccolo::store
