// Tentative changes of a content, and how they are undone.

#include <ranges>
#include <utility>

#include "keyspace/content.hpp"

namespace piccolo::store {

void Content::set_savepoint() {
  savepoints_.push_back({counters_, work_, changes_, expired_keys_});
}

bool Content::save_key_once(std::string_view key, const Entry* entry) {
  Savepoint& savepoint = savepoints_.back();
  if (savepoint.flushed) return false;
  const auto next = savepoint.keys.lower_bound(key);
  if (next != savepoint.keys.end() && next->first == key) return false;
  savepoint.keys.emplace_hint(next, key, entry != nullptr ? std::optional(*entry) : std::nullopt);
  return true;
}

// Before a flush. If it returns true, the savepoint has taken all keys.
bool Content::save_all_keys() {
  if (savepoints_.empty() || savepoints_.back().flushed) return false;
  savepoints_.back().flushed = {std::exchange(tables_, Tables(tables_.size())),
                                std::exchange(deadlines_, {}), std::exchange(size_, 0),
                                std::exchange(key_bytes_, 0), std::exchange(key_digest_, 0)};
  deadlines_.advance(counters_.time_ms);
  return true;
}

// Before the script cache changes.
void Content::save_scripts() {
  ++changes_;
  if (!savepoints_.empty() && !savepoints_.back().scripts) savepoints_.back().scripts = scripts_;
}

void Content::put_back(std::string_view key, std::optional<Entry> old) {
  const Hashes hashes = hashes_of(key);
  Table& table = table_to_change(hashes);
  if (Entry* const entry = table.find(hashes.seeded, key)) {
    count_out(*entry, hashes.common);
    entry->release();
    table.erase(entry);
  }
  if (!old) return;
  table.insert(hashes.seeded, *old, seed_);
  count_in(*old, hashes.common);
}

void Content::roll_back() {
  if (const std::optional<Scripts>& scripts = savepoints_.back().scripts) {
    erase_scripts();
    for (const auto& [name, text] : *scripts) set_script(name, text);
  }
  Savepoint savepoint = std::move(savepoints_.back());
  savepoints_.pop_back();
  if (savepoint.flushed) {
    drop_keys();
    tables_ = std::move(savepoint.flushed->tables);
    deadlines_ = std::move(savepoint.flushed->deadlines);
    size_ = savepoint.flushed->size;
    key_bytes_ = savepoint.flushed->bytes;
    key_digest_ = savepoint.flushed->digest;
  }
  for (const auto& [key, old] : savepoint.keys) put_back(key, old);
  for (const auto& [hash, slot] : savepoint.tombstones | std::views::reverse) {
    tombstones_.put_for(hash, slot);
  }
  counters_ = savepoint.counters;
  deadlines_.rewind(counters_.time_ms);
  work_ = savepoint.work;
  changes_ = savepoint.changes;
  expired_keys_ = savepoint.expired_keys;
}

}  // namespace piccolo::store
