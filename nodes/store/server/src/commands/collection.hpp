#pragma once

// A hash or a sorted set while a command works on it. The command changes copies of the elements,
// and `save` stores them, so a command that fails changes nothing.
//
// A small key is decoded and encoded whole. From data version 4 on, a key gets an index when it is
// saved with a larger size, and then only the elements that a command asks for are copied.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "keyspace/call.hpp"
#include "keyspace/elements.hpp"
#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {

// These decide the effect of logged writes, so they belong to data version 3.
inline constexpr std::size_t collection_bytes_max = std::size_t{1} << 20U;  // of the stored value
inline constexpr std::size_t collection_elements_max = 32'768;

// From `begin` up to, but without, `end`.
struct Ranks {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t size() const noexcept { return end - begin; }
};

class Collection {
 public:
  // A missing key is empty. Returns nothing after it has replied with WRONGTYPE.
  static std::optional<Collection> open(const Call& call, std::string_view key, ValueType type);
  // An empty one, which will replace the key and its deadline.
  Collection(const Call& call, std::string_view key, ValueType type);

  // Null if it is missing or erased. Valid until the next `find` or `add`.
  Element* find(std::string_view name);
  // The name must be missing, and not erased.
  void add(const Element& element);

  std::size_t stored_bytes() const noexcept { return old_bytes_; }

  // These use the stored order, so a command that calls them adds nothing, and changes no score.

  std::size_t size() const noexcept {
    return stored_ != nullptr ? stored_->size() : elements_.size();
  }
  std::size_t rank_of(const Element& found) const noexcept;
  // The first rank from `begin` on for which `holds`, or `size()`. It must hold for all later ones.
  std::size_t first_rank(std::size_t begin, const std::function<bool(const Element&)>& holds) const;
  // At most once, and before any `find`.
  std::span<Element> load(Ranks ranks);
  std::span<Element> load_all() { return load({0, size()}); }
  void erase(Ranks ranks);  // at most once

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
  bool save_whole(std::string_view event);
  bool save_changes(std::string_view event);
  void remove_key(std::string_view event) const;
  // These return false after they have replied.
  bool admit_count(std::size_t count) const;
  bool admit_bytes(std::size_t bytes) const;

  const Call* call_;
  std::string_view key_;
  ValueType type_;
  std::optional<Expiry> expiry_;
  std::size_t old_bytes_ = 0;
  const IndexedElements* stored_ = nullptr;  // if the key has an index
  std::vector<Element> elements_;            // without one, all of them
  Ranks erased_;                             // with one
  std::size_t lookups_ = 0;
  // After many lookups: a hash table with linear probing. A slot has a position plus one, or 0.
  std::vector<std::uint32_t> index_;
};

// See `Call::count_listed`.
void count_listing(const Call& call, std::span<const Element> elements) noexcept;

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
