#pragma once

// The records in the slices of a snapshot. All numbers are varints. Data version 1 has only
//
//   size of the key * 2, size of the value, key, value
//
// Later records begin with an odd byte, which version 1 refuses:
//
//   1, kind, the numbers of that kind, size of the key, size of the value, key, value

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "keyspace/entry.hpp"
#include "piccolo/node/store/entry_header.hpp"

namespace piccolo::store {

// The part of the state that belongs to no key. It does not change under data version 1.
struct Counters {
  std::uint32_t version = first_data_version;
  std::int64_t time_ms = 0;
  std::int64_t wall_ms = 0;
  std::uint64_t quota_bytes = 0;
  std::uint64_t revision = 1;
  std::uint64_t lowest_fence = 1;  // older keys report this one
  std::uint64_t flushed_revision = 0;
};

struct Record {
  enum class Kind : std::uint8_t {
    plain_key,      // of data version 1
    revised_key,    // revision
    expiring_key,   // revision, deadline, wall time
    counters,       // the members of `Counters`
    script,         // the key is its name
    tombstone,      // the members of `Tombstones::Slot`
    revision_jump,  // the lowest revision after it
    collection,     // of data version 3: revision, deadline, wall time, whether it expires, type
  };

  Kind kind = Kind::plain_key;
  std::array<std::uint64_t, 7> numbers = {};
  std::string_view key = {};
  std::string_view value = {};
};

Record record_of(const Item& item) noexcept;
Record record_of(const Counters& counters) noexcept;
Item item_in(const Record& record) noexcept;
Counters counters_in(const Record& record) noexcept;

void append_record(std::string& to, const Record& record);
// Removes the first record from `bytes`. Empty if they begin with none that this build knows.
std::optional<Record> take_record(std::string_view& bytes) noexcept;

}  // namespace piccolo::store
