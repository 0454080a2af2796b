#include "keyspace/trash.hpp"

#include <algorithm>

namespace piccolo::store {

Trash::~Trash() {
  while (!empty()) release_some(nullptr);
}

void Trash::release_some(const Table* in_use) {
  if (!deadlines_.empty()) {
    deadlines_.back().pop_back();
    if (deadlines_.back().empty()) deadlines_.pop_back();
  }
  constexpr int steps = 32;  // some microseconds
  for (int step = 0; step < steps; ++step) {
    if (lists_.empty()) {
      if (!empty_table(in_use)) return;
    } else if (lists_.back().empty()) {
      lists_.pop_back();
    } else {
      lists_.back().back().release();
      lists_.back().pop_back();
    }
  }
}

// Moves the entries of one table to `lists_`. Returns false if there is no table left.
bool Trash::empty_table(const Table* in_use) {
  const auto old = std::ranges::find_if(
      old_, [in_use](const Old& each) { return each.tables.data() != in_use; });
  if (old == old_.end()) return false;
  Table& table = old->tables[old->emptied];
  if (table.size() > 0) lists_.push_back(table.take_entries());
  if (++old->emptied == old->tables.size()) old_.erase(old);
  return true;
}

}  // namespace piccolo::store
