#pragma once

// A snapshot that is written while the tables change. Before a table changes for the first time,
// the snapshot takes a list of its entries, which it then shares with the table. So the entries
// themselves are not copied, and only those that are replaced need memory twice.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "keyspace/tables.hpp"
#include "keyspace/trash.hpp"

namespace piccolo::store {

class Snapshot {
 public:
  // Two snapshots of the same tables have different numbers, not 0. `seed`: see `hash_of`.
  // `head`: the records to write before the keys.
  Snapshot(std::span<Table> tables, std::uint64_t seed, std::uint32_t number,
           std::deque<std::string> head)
      : tables_(tables), seed_(seed), number_(number), head_(std::move(head)) {}

  const Table* tables() const noexcept { return tables_.data(); }
  // Must be called before a table changes.
  void before_change(std::size_t index) {
    if (tables_[index].snapshot != number_) keep(index);
  }
  // Must be called before indexed elements change, after `before_change` for their table.
  void before_change(IndexedElements& elements);

  bool next_slice(std::string& to, std::size_t bytes);
  // Must be called before the snapshot is destroyed.
  void drop(Trash& trash);

 private:
  struct Ordered {
    std::uint64_t hash = 0;
    Entry entry;
  };

  void keep(std::size_t index);
  std::vector<Entry> take(Table& table);
  bool open_table();
  void write(Entry entry, std::string& to);

  std::span<Table> tables_;
  std::uint64_t seed_;
  std::uint32_t number_;
  std::deque<std::string> head_;
  std::size_t next_ = 0;  // table to write
  std::map<std::size_t, std::vector<Entry>> kept_;
  std::map<std::uint32_t, std::string> copies_;  // of indexed elements that have changed, encoded
  std::uint32_t last_copy_ = 0;
  std::vector<Ordered> writing_;  // from the last to the first
};

}  // namespace piccolo::store
