#pragma once

// A key and all that belongs to it, in one block of memory:
//
//   flags, size of the key, size of the value, key, value, revision, [expiry]
//
// The block of a long value has spare room, so that most edits need not copy it.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

namespace piccolo::store {

class IndexedElements;

struct Expiry {
  std::int64_t deadline_ms = 0;  // the key is gone once the store time is later
  std::int64_t wall_ms = 0;      // the same moment since 1970, for EXPIRETIME
};

// Snapshots have these numbers. The value of a hash or a sorted set is its encoded elements
// (elements.hpp). From data version 4 on, that of a large one is an `IndexedElements::State`.
enum class ValueType : std::uint8_t {
  string = 0,
  hash = 1,
  sorted_set = 2,
  indexed_hash = 5,
  indexed_sorted_set = 6,
};

constexpr ValueType with_index(ValueType type) noexcept {
  return static_cast<ValueType>(std::to_underlying(type) | 4U);
}
constexpr ValueType without_index(ValueType type) noexcept {
  return static_cast<ValueType>(std::to_underlying(type) & 3U);
}
constexpr bool has_index(ValueType type) noexcept { return type != without_index(type); }

// As TYPE reports it.
constexpr std::string_view name_of(ValueType type) noexcept {
  if (type == ValueType::string) return "string";
  return type == ValueType::hash ? "hash" : "zset";
}

struct Item {
  std::string_view key;
  std::string_view value;
  std::uint64_t revision = 0;  // 0: set under data version 1
  std::optional<Expiry> expiry = {};
  ValueType type = ValueType::string;
};

// A pointer to a block, or to none. Whoever has one must `release` it.
class Entry {
 public:
  static constexpr std::size_t longest_short_value = 4096;

  Entry() noexcept = default;
  explicit Entry(const Item& item);

  std::string_view key() const noexcept;
  std::string_view value() const noexcept;
  Item item() const noexcept;
  bool has_expiry() const noexcept { return (*block_ & expiring) != 0; }
  // As clients see it, unlike that of the `item`.
  ValueType type() const noexcept { return without_index(stored_type()); }
  // Null unless it has an index. The block has a reference to them.
  IndexedElements* elements() const noexcept {
    return has_index(stored_type()) ? indexed_elements() : nullptr;
  }

  // Asks the processor for the beginning of the block, which is all of a usual one.
  void prefetch() const noexcept {
    const auto address = std::bit_cast<std::uintptr_t>(block_);
    for (const unsigned offset : {0U, 64U, 128U})
      __builtin_prefetch(std::bit_cast<const void*>(address + offset));
  }

  // Overwrites all but the key if the item has the same size, and nobody else has the entry.
  // Otherwise returns false.
  bool overwrite(const Item& item) noexcept;

  // Whether `edit` can give the value this size.
  bool has_room_for(std::size_t value_size) const noexcept;
  // Writes into the value, after padding it with zero bytes. The entry must not be shared.
  void edit(std::size_t offset, std::string_view part, std::uint64_t revision,
            const std::optional<Expiry>& expiry) noexcept;

  // An entry has one or two owners: a table, a snapshot, or both.
  bool is_shared() const noexcept { return (*block_ & shared) != 0; }
  void share() noexcept { *block_ = static_cast<char>(*block_ | shared); }
  // The last owner frees the block.
  void release() noexcept;

 private:
  static constexpr char shared = 1;
  static constexpr char expiring = 2;
  static constexpr int type_shift = 2;

  ValueType stored_type() const noexcept { return static_cast<ValueType>(*block_ >> type_shift); }
  IndexedElements* indexed_elements() const noexcept;
  void set_flags(bool expires, ValueType type) noexcept {
    *block_ = static_cast<char>((expires ? expiring : 0) | static_cast<int>(type) << type_shift);
  }

  char* block_ = nullptr;
};

}  // namespace piccolo::store
