#pragma once

// Releases entries a few at a time, because freeing the memory of millions takes seconds.

#include <cstddef>
#include <deque>
#include <utility>
#include <vector>

#include "keyspace/deadlines.hpp"
#include "keyspace/tables.hpp"

namespace piccolo::store {

class Trash {
 public:
  Trash() noexcept = default;
  ~Trash();
  Trash(const Trash&) = delete;
  Trash& operator=(const Trash&) = delete;

  void add(Tables tables) { old_.push_back({std::move(tables), 0}); }
  void add(std::vector<Entry> entries) { lists_.push_back(std::move(entries)); }
  void add(Deadlines::Chunks chunks) {
    if (!chunks.empty()) deadlines_.push_back(std::move(chunks));
  }
  bool empty() const noexcept { return old_.empty() && lists_.empty() && deadlines_.empty(); }

  // Releases some entries, but none of the tables that a snapshot still reads (null: no snapshot).
  void release_some(const Table* in_use);

 private:
  struct Old {
    Tables tables;
    std::size_t emptied;
  };
  bool empty_table(const Table* in_use);

  std::vector<Old> old_;
  std::vector<std::vector<Entry>> lists_;
  std::deque<Deadlines::Chunks> deadlines_;
};

}  // namespace piccolo::store
