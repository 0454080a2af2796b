#pragma once

// A hash or a sorted set while a command works on it. Its stored value is a list of elements:
//
//   size of the name (a varint), name, size of the value (a varint), value
//
// Hashes keep the order of insertion. Sorted sets are in the order of scores and then of names,
// and the value is the score, as a little-endian double. Each command decodes the whole list, so
// its time grows with the size, which is why that is limited.

#include <cstddef>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "keyspace/call.hpp"
#include "keyspace/hash.hpp"
#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {

// Of the stored value. It decides the effect of logged writes, so it belongs to data version 3.
inline constexpr std::size_t collection_bytes_max = std::size_t{1} << 20U;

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
  struct SeededHash {
    std::uint64_t seed;
    std::size_t operator()(std::string_view name) const noexcept { return hash_of(name, seed); }
  };

  void decode(std::string_view value);
  void sort();
  std::string encode() const;

  const Call* call_;
  std::string_view key_;
  ValueType type_;
  std::optional<Expiry> expiry_;
  std::size_t old_bytes_ = 0;
  std::vector<Element> elements_;
  std::size_t lookups_ = 0;
  std::unordered_map<std::string_view, std::size_t, SeededHash> positions_;  // after many lookups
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
