#pragma once

// A hash or a sorted set while a command works on it. Its stored value is a list of elements:
//
//   size of the name (a varint), name, size of the value (a varint), value
//
// Hashes keep the order of insertion. Sorted sets are in the order of scores and then of names,
// and the value is the score, as a little-endian double. Each command decodes the whole list, so
// its time grows with the size, which is why that is limited.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "keyspace/call.hpp"
#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {

// These decide the effect of logged writes, so they belong to data version 3.
inline constexpr std::size_t collection_bytes_max = std::size_t{1} << 20U;  // of the stored value
inline constexpr std::size_t collection_elements_max = 32'768;

constexpr bool is_nan(double number) noexcept {
  constexpr std::uint64_t infinity = 0x7ffULL << 52U;
  return std::bit_cast<std::uint64_t>(number) << 1U > infinity << 1U;  // without the sign
}

// The texts point into the keyspace, the request, or something else that outlives the collection.
struct Element {
  std::string_view name;
  std::string_view value = {};  // in a hash
  double score = 0;             // in a sorted set
  bool is_erased = false;       // until `save`
};

class Collection {
 public:
  // A missing key is empty. Returns nothing after it has replied with WRONGTYPE.
  static std::optional<Collection> open(const Call& call, std::string_view key, ValueType type);
  // An empty one, which will replace the key and its deadline.
  Collection(const Call& call, std::string_view key, ValueType type);

  // Do not add or remove any here.
  std::vector<Element>& elements() noexcept { return elements_; }
  // Null if it is missing or erased. Valid until the next `add`.
  Element* find(std::string_view name);
  // The name must be missing, and not erased.
  void add(const Element& element);

  // Stores the elements, or removes the key if none is left, and reports the event, if any.
  // Returns false after it has replied that the collection would exceed its limit or the quota. The
  // texts of the elements are invalid afterwards.
  bool save(std::string_view event);

 private:
  void decode(std::string_view value);
  void build_index();
  // The slot with this name, or the empty one for it.
  std::uint32_t& slot_of(std::string_view name) noexcept;
  void sort();
  std::string encode() const;

  const Call* call_;
  std::string_view key_;
  ValueType type_;
  std::optional<Expiry> expiry_;
  std::size_t old_bytes_ = 0;
  std::vector<Element> elements_;
  std::size_t lookups_ = 0;
  // After many lookups: a hash table with linear probing. A slot has a position plus one, or 0.
  std::vector<std::uint32_t> index_;
};

// HDEL and ZREM: key name...
void erase_named(const Call& call, Collection& collection, std::string_view event);

// HSCAN and ZSCAN: key cursor [MATCH pattern] [COUNT count]. As Redis does with small collections,
// they return all matching elements at once.
void scan_collection(Call& call, ValueType type);

// The row of a command whose first argument is a collection.
constexpr Command collection_row(std::string_view name, int arity, Access access,
                                 void (*run)(Call&), unsigned flags = 0) noexcept {
  Command row{CommandId::other, name, arity, access, 1, 1, 1, 3, flags, run};
  if (access == Access::write) row.flags |= command_flag::costly;
  row.renews = true;
  return row;
}

}  // namespace piccolo::store
