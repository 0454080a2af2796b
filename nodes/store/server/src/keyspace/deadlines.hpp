#pragma once

// The keys that have a deadline, in the order in which they expire. They are kept in sorted chunks,
// which need less memory than a tree, and let a million keys be counted without visiting them.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "keyspace/entry.hpp"

namespace piccolo::store {

class Deadlines {
 public:
  struct Due {
    std::int64_t deadline_ms = 0;
    std::uint64_t revision = 0;  // orders equal deadlines in the same way on every member
    Entry entry;
  };
  using Chunks = std::deque<std::vector<Due>>;  // none is empty

  std::uint64_t size() const noexcept { return size_; }
  // The number of deadlines before the present.
  std::uint64_t passed() const noexcept { return passed_; }
  Entry first() const noexcept { return chunks_.front().front().entry; }
  // The first deadline that has not passed.
  std::optional<std::int64_t> next() const noexcept;

  void insert(const Due& due);
  // It must have been inserted.
  void erase(const Due& due);
  // Ignores an earlier time.
  void advance(std::int64_t now_ms) noexcept;
  // Undoes `advance`.
  void rewind(std::int64_t now_ms) noexcept;
  // Removes all deadlines, and leaves it to the caller when to free their memory.
  Chunks take_all();

 private:
  struct Place {
    std::size_t chunk;
    std::size_t offset;
  };
  // The first place for which `is_before` is false; {number of chunks, 0} if there is none.
  template <class IsBefore>
  Place partition(IsBefore is_before) const noexcept;
  Place place_of(const Due& due) const noexcept;
  Place first_from(std::int64_t deadline_ms) const noexcept;
  std::uint64_t count_between(std::int64_t from_ms, std::int64_t to_ms) const noexcept;

  Chunks chunks_;
  std::uint64_t size_ = 0;
  std::uint64_t passed_ = 0;
  std::int64_t now_ms_ = 0;
};

}  // namespace piccolo::store
