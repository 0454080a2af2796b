#pragma once

// The elements of hashes and sorted sets. Snapshots, and the entries of small keys, have them
// encoded as a list of
//
//   size of the name (a varint), name, size of the value (a varint), value
//
// Hashes keep the order of insertion. Sorted sets are in the order of scores and then of names,
// and the value is the score, as a little-endian double.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "keyspace/entry.hpp"

namespace piccolo::store {

constexpr bool is_nan(double number) noexcept {
  constexpr std::uint64_t infinity = 0x7ffULL << 52U;
  return std::bit_cast<std::uint64_t>(number) << 1U > infinity << 1U;  // without the sign
}

// It does not own its texts.
struct Element {
  std::string_view name;
  std::string_view value = {};  // in a hash
  double score = 0;             // in a sorted set
  bool is_erased = false;       // until `Collection::save`
};

inline bool is_ranked_before(const Element& one, const Element& other) noexcept {
  return one.score != other.score ? one.score < other.score : one.name < other.name;
}

// `type` is that of a hash or a sorted set.
std::size_t encoded_size(const Element& element, ValueType type) noexcept;
// Writes `encoded_size` bytes, and returns their end.
char* encode_element(char* to, const Element& element, ValueType type) noexcept;
// Removes the first one. False at the end, or at the rest of a forged snapshot.
bool take_element(std::string_view& encoded, ValueType type, Element& into) noexcept;

// A large hash or sorted set. Its elements stay encoded, in a buffer that is only appended to, and
// two containers of offsets find them by name and by rank. That takes about 16 bytes for each
// element, where containers with nodes take about 100.
class IndexedElements {
 public:
  // The value of an `Entry` with an indexed type: the elements as they were at that moment.
  struct State {
    IndexedElements* elements;
    std::uint64_t version;
    std::uint64_t digest;  // independent of the order
    std::uint32_t encoded_bytes;
    std::uint32_t index_bytes;

    static State in(std::string_view value) noexcept;
    std::string_view as_value() const noexcept {
      return {reinterpret_cast<const char*>(this), sizeof *this};
    }
  };

  // What an index of so many elements counts as.
  static std::uint32_t index_bytes_of(std::size_t elements) noexcept;

  // `seed`: see `hash_of`. The caller has the first reference.
  IndexedElements(ValueType type, std::string_view encoded, std::uint64_t seed);
  ~IndexedElements();
  IndexedElements(const IndexedElements&) = delete;
  IndexedElements& operator=(const IndexedElements&) = delete;

  void retain() noexcept { ++references_; }
  void release() noexcept {
    if (--references_ == 0) delete this;
  }
  bool has_one_reference() const noexcept { return references_ == 1; }
  struct Release {
    void operator()(IndexedElements* elements) const noexcept { elements->release(); }
  };
  using Reference = std::unique_ptr<IndexedElements, Release>;

  State state() noexcept;
  std::size_t size() const noexcept;
  std::size_t encoded_bytes() const noexcept { return encoded_bytes_; }
  std::string encode() const;

  // The texts are valid until the next `put` or `compact`.
  Element at(std::size_t rank) const noexcept;
  std::optional<Element> find(std::string_view name) const noexcept;
  std::size_t rank_of(std::string_view name) const noexcept;  // it must exist

  // These return their `Keyspace::work`. The texts of `element` must not be from this object.
  std::uint64_t put(const Element& element);
  std::uint64_t erase(std::size_t first_rank, std::size_t count);

  // Undoes the changes since a `State` that is not older than the last `settle`.
  void rewind(std::uint64_t version);
  bool is_settled() const noexcept { return journal_.empty(); }
  void settle();  // makes the changes final

  // Whether the buffer is over `factor` times as large as it needs to be.
  bool exceeds_live_size(std::size_t factor) const noexcept;
  void compact() { load(encode()); }  // it must be settled

  // For Snapshot: the one that has yet to write these elements, and its copy of them. 0: none.
  std::uint32_t snapshot = 0;
  std::uint32_t copy = 0;

 private:
  using Offset = std::uint32_t;
  struct Index;
  struct Splice {
    std::uint32_t rank;
    std::uint32_t removed;  // their offsets are in `removed_`
    bool has_added;
  };

  std::string_view encoding_at(Offset offset) const noexcept;
  Element element_at(Offset offset) const noexcept;
  Offset sequence_at(Offset offset) const noexcept;
  std::size_t rank_at(Offset offset) const noexcept;
  void load(std::string_view encoded);
  Offset append(const Element& element, std::optional<Offset> sequence);
  std::uint64_t change(std::size_t rank, std::size_t count, std::span<const Offset> added);
  std::uint64_t splice(std::size_t rank, std::size_t count, std::span<const Offset> added);

  ValueType type_;
  std::uint32_t references_ = 1;
  // In a hash, each element follows its sequence number: the offset at which it was first added.
  std::vector<char> buffer_;
  std::unique_ptr<Index> index_;
  std::size_t encoded_bytes_ = 0;
  std::uint64_t digest_ = 0;
  std::uint64_t version_ = 0;  // the number of splices
  std::vector<Splice> journal_;
  std::vector<Offset> removed_;
};

}  // namespace piccolo::store
