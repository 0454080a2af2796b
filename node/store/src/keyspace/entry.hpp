#pragma once

// A key and its value, in one block of memory:
//
//   size of the key * 2 + shared, size of the value, key, value
//
// The sizes take 7 bits in each byte, lowest first; all bytes but the last have the highest bit
// set. Slices of snapshots contain the same bytes, with `shared` = 0.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::store {

// A pointer to a block, or to none. Whoever has one must `release` it.
class Entry {
 public:
  // The sizes at the start of a block.
  struct Sizes {
    std::uint64_t key;
    std::uint64_t value;
    std::size_t header;  // of the sizes themselves
    std::uint64_t total() const noexcept { return header + key + value; }
  };

  Entry() noexcept = default;
  Entry(std::string_view key, std::string_view value);

  std::string_view key() const noexcept;
  std::string_view value() const noexcept;
  // Appends the block, with `shared` = 0.
  void append_to(std::string& to) const;

  // Overwrites the value if the new one has the same size, and nobody else has the entry. Otherwise
  // returns false.
  bool overwrite(std::string_view value) noexcept;

  // An entry has one or two owners: a table, a snapshot, or both.
  bool is_shared() const noexcept { return (*block_ & 1) != 0; }
  void share() noexcept { *block_ = static_cast<char>(*block_ | 1); }
  // The last owner frees the block.
  void release() noexcept;

  // The entry at the start of `bytes`; empty if they do not contain a whole one with `shared` = 0.
  static std::optional<Sizes> parse(std::string_view bytes) noexcept;

 private:
  Sizes sizes() const noexcept;

  char* block_ = nullptr;
};

}  // namespace piccolo::store
