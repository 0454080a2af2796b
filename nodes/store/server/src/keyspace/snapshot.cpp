#include "keyspace/snapshot.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "keyspace/elements.hpp"
#include "keyspace/hash.hpp"
#include "keyspace/records.hpp"
#include "keyspace/slice.hpp"

namespace piccolo::store {

void Snapshot::keep(std::size_t index) {
  std::vector<Entry> entries = take(tables_[index]);
  if (!entries.empty()) kept_.emplace(index, std::move(entries));
}

std::vector<Entry> Snapshot::take(Table& table) {
  table.snapshot = number_;
  if (table.size() == 0) return {};
  std::vector<Entry> entries = table.entries();
  for (const Entry entry : entries) entry.prefetch();
  for (Entry& entry : entries) {
    if (entry.is_shared()) {  // with a dropped snapshot whose entries are not released yet
      entry = Entry(entry.item());
    } else {
      entry.share();
    }
    if (IndexedElements* const elements = entry.elements()) elements->snapshot = number_;
  }
  return entries;
}

void Snapshot::before_change(IndexedElements& elements) {
  if (elements.snapshot != number_) return;
  elements.copy = ++last_copy_;
  copies_.emplace(elements.copy, elements.encode());
  elements.snapshot = 0;
}

void Snapshot::write(Entry entry, std::string& to) {
  Item item = entry.item();
  IndexedElements* const elements = entry.elements();
  if (elements == nullptr) return append_record(to, record_of(item));
  before_change(*elements);
  const auto encoded = copies_.extract(elements->copy);
  item.value = encoded.mapped();
  append_record(to, record_of(item));
}

// Prepares the next table that has entries. Returns false after the last one.
bool Snapshot::open_table() {
  for (; writing_.empty() && next_ < tables_.size(); ++next_) {
    before_change(next_);
    const auto kept = kept_.extract(next_);
    if (kept.empty()) continue;
    for (const Entry entry : kept.mapped()) entry.prefetch();
    for (const Entry entry : kept.mapped()) {
      writing_.push_back({hash_of(entry.key(), seed_), entry});
    }
    // The order must not depend on the history of the table.
    std::ranges::sort(writing_, [](const Ordered& one, const Ordered& other) {
      return std::tuple(one.hash, one.entry.key()) > std::tuple(other.hash, other.entry.key());
    });
  }
  return !writing_.empty();
}

bool Snapshot::next_slice(std::string& to, std::size_t bytes) {
  if (head_.empty() && !open_table()) return false;
  const std::size_t begin = to.size();
  to.append(slice_header, '\0');
  for (; to.size() - begin < bytes && !head_.empty(); head_.pop_front()) to += head_.front();
  while (to.size() - begin < bytes && open_table()) {
    Entry entry = writing_.back().entry;
    writing_.pop_back();
    write(entry, to);
    entry.release();
  }
  seal_slice(to, begin);
  return true;
}

void Snapshot::drop(Trash& trash) {
  std::vector<Entry> rest;
  rest.reserve(writing_.size());
  for (const Ordered& each : writing_) rest.push_back(each.entry);
  trash.add(std::move(rest));
  for (auto& [index, entries] : kept_) trash.add(std::move(entries));
}

}  // namespace piccolo::store
