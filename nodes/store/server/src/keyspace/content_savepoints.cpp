// Tentative changes of a content, and how they are undone or made final.

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "keyspace/content.hpp"

namespace piccolo::store {

void Content::set_savepoint(Purpose purpose) {
  savepoints_.push_back({purpose, counters_, work_, changes_, expired_keys_});
}

void Content::report(Report kind, std::string_view topic, std::string_view text) {
  if (!savepoints_.empty()) {
    if (savepoints_.front().purpose != Purpose::draft)
      savepoints_.back().reports.push_back({kind, std::string(topic), std::string(text)});
    return;
  }
  if (kind == Report::changed) listener_->changed(topic, text);
  if (kind == Report::published) listener_->published(topic, text);
  if (kind == Report::flushed) listener_->flushed();
}

bool Content::save_key_once(std::string_view key, const Entry* entry) {
  Savepoint& savepoint = savepoints_.back();
  if (savepoint.flushed) return false;
  if (entry == nullptr) {
    savepoint.keys.emplace_back(std::string(key));
  } else if (entry->item().revision <= savepoint.counters.revision) {
    savepoint.keys.emplace_back(*entry);
  } else {
    return false;  // it is newer than the savepoint
  }
  return true;
}

// Before a flush. If it returns true, the savepoint has taken all keys.
bool Content::save_all_keys() {
  if (savepoints_.empty() || savepoints_.back().flushed) return false;
  savepoints_.back().flushed = {std::exchange(tables_, Tables(tables_.size())),
                                std::exchange(deadlines_, {}),
                                std::exchange(size_, 0),
                                std::exchange(key_bytes_, 0),
                                std::exchange(index_bytes_, {}),
                                std::exchange(key_digest_, 0)};
  deadlines_.advance(counters_.time_ms);
  return true;
}

// Before the script cache changes.
void Content::save_scripts() {
  ++changes_;
  if (!savepoints_.empty() && !savepoints_.back().scripts) savepoints_.back().scripts = scripts_;
}

void Content::put_back(const SavedKey& saved) {
  const Entry* const old = std::get_if<Entry>(&saved);
  const std::string_view key = old != nullptr ? old->key() : *std::get_if<std::string>(&saved);
  const Hashes hashes = hashes_of(key);
  Table& table = table_to_change(hashes);
  if (Entry* const entry = table.find(hashes.seeded, key)) {
    count_out(*entry, hashes.common);
    entry->release();
    table.erase(entry);
  }
  if (old == nullptr) return;
  if (IndexedElements* const elements = old->elements())
    elements->rewind(IndexedElements::State::in(old->value()).version);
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
    index_bytes_ = savepoint.flushed->index_bytes;
    key_digest_ = savepoint.flushed->digest;
  }
  for (const SavedKey& saved : savepoint.keys | std::views::reverse) put_back(saved);
  for (const auto& [hash, slot] : savepoint.tombstones | std::views::reverse) {
    tombstones_.put_for(hash, slot);
  }
  counters_ = savepoint.counters;
  deadlines_.rewind(counters_.time_ms);
  work_ = savepoint.work;
  changes_ = savepoint.changes;
  expired_keys_ = savepoint.expired_keys;
  settle_elements();
}

// An outer savepoint takes over what it needs to undo the changes.
void Content::commit() {
  Savepoint inner = std::move(savepoints_.back());
  savepoints_.pop_back();
  if (!savepoints_.empty()) {
    Savepoint& outer = savepoints_.back();
    if (!outer.flushed) {
      const auto is_needed = [&outer](const SavedKey& saved) {
        const Entry* const old = std::get_if<Entry>(&saved);
        return old == nullptr || old->item().revision <= outer.counters.revision;
      };
      std::ranges::copy_if(inner.keys, std::back_inserter(outer.keys), is_needed);
      std::erase_if(inner.keys, is_needed);
      outer.flushed = std::exchange(inner.flushed, std::nullopt);
    }
    if (!outer.scripts) outer.scripts = std::move(inner.scripts);
    outer.tombstones.insert(outer.tombstones.end(), inner.tombstones.begin(),
                            inner.tombstones.end());
  }
  for (SavedKey& saved : inner.keys) {
    note_progress();
    if (Entry* const old = std::get_if<Entry>(&saved)) old->release();
  }
  if (inner.flushed) discard(*std::move(inner.flushed));
  settle_elements();
  for (const DeferredReport& each : inner.reports) {
    note_progress();
    if (listener_ != nullptr) report(each.kind, each.topic, each.text);
  }
}

// As in `drop_keys`, few keys do not go to the trash.
void Content::discard(FlushedKeys keys) {
  trash_.add(keys.deadlines.take_all());
  if (keys.size >= keys.tables.size() || (snapshot_ && snapshot_->tables() == keys.tables.data()))
    return trash_.add(std::move(keys.tables));
  for (Table& table : keys.tables) {
    if (table.size() == 0) continue;
    for (Entry entry : table.take_entries()) entry.release();
  }
}

void Content::settle_elements() {
  if (!savepoints_.empty()) return;
  for (const IndexedElements::Reference& elements : unsettled_) settle(*elements);
  unsettled_.clear();
}

// Many keys can be due together, so an entry compacts only some. The others wait for a later
// change.
void Content::settle(IndexedElements& elements) {
  constexpr std::size_t bytes_per_entry = std::size_t{4} << 20U;
  elements.settle();
  if (!elements.exceeds_live_size(compacted_bytes_ < bytes_per_entry ? 2 : 8)) return;
  compacted_bytes_ += elements.encoded_bytes();
  elements.compact();
}

}  // namespace piccolo::store
