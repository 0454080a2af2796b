#pragma once

// The entries that a server keeps in memory: all behind `base`, which a snapshot covers.

#include <cstddef>
#include <cstdint>
#include <deque>

#include "piccolo/node/raft/entry.hpp"

namespace piccolo::raft {

class Log {
 public:
  // `base`: the last entry that is missing.
  explicit Log(Position base = {}) noexcept : base_(base) {}

  Position base() const noexcept { return base_; }
  Position last() const noexcept { return at(last_index()); }
  Index last_index() const noexcept { return base_.index + entries_.size(); }

  // base().index < index <= last_index()
  const Entry& operator[](Index index) const noexcept {
    return entries_[index - base_.index - 1].entry;
  }
  // base().index <= index <= last_index()
  Position at(Index index) const noexcept {
    return index == base_.index ? base_ : Position{index, (*this)[index].term};
  }
  bool contains(Position position) const noexcept {
    return position.index >= base_.index && position.index <= last_index() &&
           at(position.index) == position;
  }
  // The last position up to `from` whose term is at most `from.term`; `base` if there is none.
  Position last_up_to(Position from) const noexcept;

  // Size of the entries behind `after`, up to and including `last`.
  std::size_t bytes(Index after, Index last) const noexcept { return end_of(last) - end_of(after); }

  void append(Entry entry);
  void drop_from(Index index);
  // Drops the entries up to and including this one.
  void drop_through(Index index);
  // Drops all entries.
  void restart(Position base);

 private:
  struct Kept {
    Entry entry;
    std::size_t end = 0;  // sum of the sizes of all entries so far
  };
  std::size_t end_of(Index index) const noexcept {
    return index <= base_.index ? base_end_ : entries_[index - base_.index - 1].end;
  }

  Position base_;
  std::size_t base_end_ = 0;
  std::deque<Kept> entries_;
};

}  // namespace piccolo::raft
