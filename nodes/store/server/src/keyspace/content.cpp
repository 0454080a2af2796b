#include "keyspace/content.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <utility>

#include "keyspace/hash.hpp"
#include "keyspace/revision_jump.hpp"

namespace piccolo::store {
namespace {

// A key with at most so many elements gains little from an index.
constexpr std::size_t small_elements_max = 256;

bool is_of_small_key(std::uint64_t index_bytes) noexcept {
  return index_bytes <= IndexedElements::index_bytes_of(small_elements_max);
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): without the memory to undo changes, the member ends
Content::~Content() {
  while (!savepoints_.empty()) roll_back();
  drop_snapshot();
  trash_.add(std::move(tables_));
}

std::uint64_t Content::digest() const noexcept {
  if (counters_.version == first_data_version) return key_digest_;
  std::uint64_t digest = mixed(mixed(key_digest_, script_digest_), tombstones_.digest());
  for (const std::uint64_t number : record_of(counters_).numbers) digest = mixed(digest, number);
  return digest;
}

void Content::raise_version(std::uint32_t version) noexcept {
  counters_.version = std::max(counters_.version, version);
}

void Content::apply(const EntryHeader& header) {
  // Leaves room to add the leader's present time.
  constexpr std::int64_t latest = std::numeric_limits<std::int64_t>::max() / 2;
  raise_version(header.version);
  compacted_bytes_ = 0;
  if (header.version >= 4 && size_ == 0) begin_revisions(counters_, header.wall_ms);
  const std::int64_t left = std::max<std::int64_t>(latest - counters_.time_ms, 0);
  counters_.time_ms += std::clamp<std::int64_t>(header.elapsed_ms, 0, left);
  counters_.wall_ms = std::max<std::int64_t>(header.wall_ms, 0);
  counters_.quota_bytes = header.quota_bytes;
  deadlines_.advance(counters_.time_ms);
  free_expired(Keyspace::expired_per_header);
}

void Content::free_expired(std::size_t most) {
  constexpr std::uint64_t most_work = 4 << 20;  // long values are hashed once more
  const std::uint64_t begin = work_;
  for (; most > 0 && deadlines_.passed() > 0 && work_ - begin < most_work; --most) {
    erase(deadlines_.first().key());
  }
}

// Each use of a key begins here.
Content::Hashes Content::hashes_of(std::string_view key) const noexcept {
  note_progress();
  return {hash_of(key, 0), hash_of(key, seed_)};
}

bool Content::is_expired(const Entry& entry) const noexcept {
  if (!entry.has_expiry()) return false;
  const std::optional<Expiry> expiry = entry.item().expiry;
  return expiry && expiry->deadline_ms < counters_.time_ms;
}

const Entry* Content::find_stored(std::string_view key) const noexcept {
  const Hashes hashes = hashes_of(key);
  return tables_[table_of(hashes.common, tables_)].find(hashes.seeded, key);
}

const Entry* Content::find_entry(std::string_view key) const noexcept {
  const Entry* const entry = find_stored(key);
  return entry == nullptr || is_expired(*entry) ? nullptr : entry;
}

std::optional<std::string_view> Content::find(std::string_view key) const noexcept {
  const Entry* const entry = find_entry(key);
  if (entry == nullptr || entry->type() != ValueType::string) return std::nullopt;
  return entry->value();
}

// A lookup has three cache misses, each of which waits for the previous one. Those of different
// keys can overlap.
void Content::prefetch(std::span<const std::string_view> keys) const noexcept {
  struct Lookup {
    const Table* table;
    std::uint64_t hash;
  };
  // NOLINTNEXTLINE(*-member-init): written before it is read
  std::array<Lookup, Keyspace::prefetched_max> memory;
  const std::span lookups(memory.data(), std::min(keys.size(), memory.size()));
  for (std::size_t index = 0; index < lookups.size(); ++index) {
    const Hashes hashes = hashes_of(keys[index]);
    lookups[index] = {&tables_[table_of(hashes.common, tables_)], hashes.seeded};
    __builtin_prefetch(lookups[index].table);
  }
  for (const Lookup& lookup : lookups) lookup.table->prefetch_slot(lookup.hash);
  for (const Lookup& lookup : lookups) lookup.table->prefetch_entry(lookup.hash);
}

std::uint64_t Content::fence_of(const Entry& entry) const noexcept {
  return std::max(entry.item().revision, counters_.lowest_fence);
}

void Content::report_expired(std::string_view key) {
  ++expired_keys_;
  notify("expired", key);
}

void Content::before_change(std::size_t table) {
  // After `drop_keys`, the snapshot has the old tables for itself.
  if (snapshot_ && snapshot_->tables() == tables_.data()) snapshot_->before_change(table);
}

// Also releases some entries that were removed earlier, so that this needs no task of its own.
Table& Content::table_to_change(const Hashes& hashes) {
  const std::size_t index = table_of(hashes.common, tables_);
  before_change(index);
  if (!trash_.empty()) trash_.release_some(snapshot_ ? snapshot_->tables() : nullptr);
  return tables_[index];
}

// The digest of the keys is the sum of these. For a key of data version 1, it is what it was then.
// A long value adds one term for each page, and only the pages in `range` are included.
std::uint64_t Content::digest_of(const Item& item, std::uint64_t key_hash,
                                 const ByteRange& range) noexcept {
  constexpr std::size_t page = Entry::longest_short_value;
  const bool has_pages = item.revision != 0 && item.value.size() > page;
  const bool is_indexed = has_index(item.type);
  const std::string_view unpaged = has_pages || is_indexed ? std::string_view() : item.value;
  work_ += work_per_key + item.key.size() + unpaged.size();
  std::uint64_t digest = hash_of(unpaged, key_hash);
  if (is_indexed) digest = mixed(digest, IndexedElements::State::in(item.value).digest);
  if (item.revision != 0) digest = mixed(digest, item.revision);
  if (item.type != ValueType::string) digest = mixed(digest, std::to_underlying(item.type));
  if (item.expiry) {
    digest = mixed(digest, static_cast<std::uint64_t>(item.expiry->deadline_ms));
    digest = mixed(digest, static_cast<std::uint64_t>(item.expiry->wall_ms));
  }
  const std::size_t end = has_pages ? std::min(range.end, item.value.size()) : 0;
  for (std::size_t at = range.begin / page * page; at < end; at += page) {
    digest += hash_of(item.value.substr(at, page), mixed(key_hash, at));
    work_ += page;
  }
  return digest;
}

void Content::count_in(Entry entry, std::uint64_t hash, const ByteRange& changed) {
  const Item item = entry.item();
  ++size_;
  key_bytes_ += bytes_of(item);
  const std::uint64_t index = index_bytes_of(item);
  index_bytes_.all += index;
  if (is_of_small_key(index)) index_bytes_.of_small_keys += index;
  key_digest_ += digest_of(item, hash, changed);
  if (item.expiry) deadlines_.insert({item.expiry->deadline_ms, item.revision, entry});
}

void Content::count_out(Entry entry, std::uint64_t hash, const ByteRange& changed) {
  const Item item = entry.item();
  --size_;
  key_bytes_ -= bytes_of(item);
  const std::uint64_t index = index_bytes_of(item);
  index_bytes_.all -= index;
  if (is_of_small_key(index)) index_bytes_.of_small_keys -= index;
  key_digest_ -= digest_of(item, hash, changed);
  if (item.expiry) deadlines_.erase({item.expiry->deadline_ms, item.revision, entry});
}

void Content::set(std::string_view key, std::string_view value, const std::optional<Expiry>& expiry,
                  ValueType type) {
  const std::uint64_t revision = counters_.version == first_data_version ? 0 : ++counters_.revision;
  put({key, value, revision, expiry, type});
}

// Indexes have a budget beside the quota, of which small keys leave half to large ones. They may
// also use what the data leaves of the quota, which is all that they had in data version 4. Version
// 5 allowed that only for large keys.
bool Content::fits_index_budget(std::size_t elements, std::uint64_t more_bytes) const noexcept {
  const std::uint64_t quota = counters_.quota_bytes;
  if (counts_indexes() || quota == 0) return true;
  const std::uint64_t bytes = index_bytes_.all + more_bytes;
  const bool fits_quota = used_bytes() + bytes <= quota;
  if (elements <= small_elements_max)
    return bytes <= quota / 4 || (fits_quota && counters_.version >= 6);
  // What small keys have borrowed from the quota does not count against the budget.
  const std::uint64_t small = index_bytes_.of_small_keys;
  const std::uint64_t borrowed = counters_.version >= 6 ? small - std::min(small, quota / 4) : 0;
  return bytes - borrowed <= quota / 2 || fits_quota;
}

void Content::set_indexed(std::string_view key, std::string_view encoded,
                          const std::optional<Expiry>& expiry, ValueType type) {
  put_indexed({key, encoded, ++counters_.revision, expiry, with_index(type)});
}

// The value of the item is its encoded elements.
void Content::put_indexed(Item item) {
  constexpr std::uint64_t work_per_indexed_element = 192;
  const IndexedElements::Reference elements(
      new IndexedElements(without_index(item.type), item.value, seed_));
  work_ += 2 * item.value.size() + work_per_indexed_element * elements->size();
  const IndexedElements::State state = elements->state();
  item.value = state.as_value();
  put(item);
}

IndexedElements& Content::begin_change(std::string_view key) {
  const Hashes hashes = hashes_of(key);
  IndexedElements& elements = *table_to_change(hashes).find(hashes.seeded, key)->elements();
  if (snapshot_) snapshot_->before_change(elements);
  if (!savepoints_.empty() && elements.is_settled()) {
    if (std::has_single_bit(unsettled_.size()))  // frees those of keys that are gone
      std::erase_if(unsettled_, [](const auto& each) { return each->has_one_reference(); });
    unsettled_.emplace_back(&elements);
    elements.retain();
  }
  return elements;
}

void Content::end_change(std::string_view key) {
  const Entry entry = *find_stored(key);
  const Item old = entry.item();
  if (savepoints_.empty()) settle(*entry.elements());
  const IndexedElements::State state = entry.elements()->state();
  const std::uint64_t before = index_bytes_of(old);
  if (state.index_bytes > before &&
      !fits_index_budget(state.elements->size(), state.index_bytes - before))
    return set(key, state.elements->encode(), old.expiry, without_index(old.type));
  set(key, state.as_value(), old.expiry, old.type);
}

void Content::put(const Item& item) {
  const Hashes hashes = hashes_of(item.key);
  Table& table = table_to_change(hashes);
  Entry* const entry = table.find(hashes.seeded, item.key);
  const bool is_saved = save_key(item.key, entry);
  ++changes_;
  if (entry == nullptr) {
    const Entry added(item);
    table.insert(hashes.seeded, added, seed_);
    return count_in(added, hashes.common);
  }
  if (is_expired(*entry)) report_expired(item.key);
  count_out(*entry, hashes.common);
  if (is_saved || !entry->overwrite(item)) {
    Entry old = std::exchange(*entry, Entry(item));
    if (!is_saved) old.release();
  }
  count_in(*entry, hashes.common);
}

void Content::edit(std::string_view key, std::size_t offset, std::string_view part,
                   const std::optional<Expiry>& expiry) {
  const Hashes hashes = hashes_of(key);
  Entry* const entry = table_to_change(hashes).find(hashes.seeded, key);
  const Item old = entry != nullptr && !is_expired(*entry) ? entry->item() : Item{key, ""};
  const std::size_t size = std::max(old.value.size(), offset + part.size());
  if (entry == nullptr || old.revision == 0 || !entry->has_room_for(size)) {
    if (part.empty() && size == old.value.size()) return set(key, old.value, expiry, old.type);
    std::string value(size, '\0');
    old.value.copy(value.data(), old.value.size());
    part.copy(value.data() + offset, part.size());
    return set(key, value, expiry);
  }
  const ByteRange changed{std::min(offset, old.value.size()), offset + part.size()};
  count_out(*entry, hashes.common, changed);
  ++changes_;
  if (save_key(key, entry)) {
    *entry = Entry(old);
    if (savepoints_.back().purpose == Purpose::transaction) work_ += old.value.size();
  }
  if (entry->is_shared()) std::exchange(*entry, Entry(old)).release();
  entry->edit(offset, part, ++counters_.revision, expiry);
  count_in(*entry, hashes.common, changed);
}

bool Content::erase(std::string_view key) {
  const Hashes hashes = hashes_of(key);
  Table& table = table_to_change(hashes);
  Entry* const entry = table.find(hashes.seeded, key);
  if (entry == nullptr) return false;
  const bool had_expired = is_expired(*entry);
  if (had_expired) report_expired(key);
  const std::uint64_t revision = entry->item().revision;
  if (!savepoints_.empty()) {
    savepoints_.back().tombstones.emplace_back(hashes.common, tombstones_.slot_of(hashes.common));
  }
  if (revision != 0) tombstones_.add(hashes.common, revision);
  count_out(*entry, hashes.common);
  if (!save_key(key, entry)) entry->release();
  table.erase(entry);
  ++changes_;
  return !had_expired;
}

void Content::erase_all() {
  if (!save_all_keys()) drop_keys();
  ++changes_;
  work_ += work_per_key * Keyspace::tables_max / 16;
  if (counters_.version != first_data_version) counters_.flushed_revision = counters_.revision;
  if (listener_ != nullptr) report(Report::flushed, "", "");
}

void Content::drop_keys() {
  trash_.add(deadlines_.take_all());
  if (size_ < tables_.size()) {
    // New tables would cost more. And a client that sets and clears all the time could add old ones
    // faster than the trash empties them.
    for (std::size_t index = 0; size_ > 0 && index < tables_.size(); ++index) clear_table(index);
  } else {
    trash_.add(std::exchange(tables_, Tables(tables_.size())));
  }
  size_ = 0;
  key_bytes_ = 0;
  index_bytes_ = {};
  key_digest_ = 0;
}

void Content::clear_table(std::size_t index) {
  if (tables_[index].size() == 0) return;
  before_change(index);
  for (Entry entry : tables_[index].take_entries()) {
    entry.release();
    --size_;
  }
}

// The position of a key is the beginning of its common hash, so tables are ranges of positions.
std::uint64_t Content::scan(std::uint64_t from, std::size_t count, std::vector<Entry>& to) {
  constexpr unsigned unused_bits = 64 - position_bits;
  struct Placed {
    std::uint64_t position;
    Entry entry;
  };
  // Whole tables are hashed and sorted. The work is counted as if there were `tables_max` of them.
  const auto count_if_near = [this](const Placed& key, std::uint64_t position) {
    constexpr std::uint64_t per_table = (std::uint64_t{1} << position_bits) / Keyspace::tables_max;
    if (key.position / per_table != position / per_table) return;
    work_ += work_per_key + key.entry.key().size();
  };
  work_ += work_per_key * Keyspace::tables_max / 128;
  std::vector<Placed> placed;
  std::size_t visited = 0;
  std::uint64_t last = from;
  for (std::size_t index = table_of(from << unused_bits, tables_); index < tables_.size();
       ++index) {
    if (tables_[index].size() == 0) continue;
    note_progress();
    placed.clear();
    for (const Entry entry : tables_[index].entries()) {
      const std::uint64_t position = hash_of(entry.key(), 0) >> unused_bits;
      if (position >= from) {
        placed.push_back({position, entry});
      } else {
        count_if_near({position, entry}, from);
      }
    }
    std::ranges::sort(placed, [](const Placed& one, const Placed& other) {
      if (one.position != other.position) return one.position < other.position;
      return one.entry.key() < other.entry.key();
    });
    for (const auto& [position, entry] : placed) {
      if (visited >= count && position != last) {
        for (const Placed& key : placed) count_if_near(key, position);
        return position;
      }
      ++visited;
      last = position;
      work_ += work_per_key + entry.key().size();
      if (!is_expired(entry)) to.push_back(entry);
    }
  }
  return 0;
}

std::uint64_t Content::watch(std::string_view key) const noexcept {
  return counters_.revision * 2 + (find_entry(key) != nullptr ? 1 : 0);
}

bool Content::has_changed(std::string_view key, std::uint64_t token) const noexcept {
  const std::uint64_t watched = token / 2;
  const bool existed = token % 2 == 1;
  const Entry* const entry = find_stored(key);
  if (existed && (entry == nullptr || is_expired(*entry))) return true;
  if (entry != nullptr) return fence_of(*entry) > watched;
  // It has changed if it was set in between.
  return std::max(tombstones_.revision_of(hash_of(key, 0)), counters_.flushed_revision) > watched;
}

void Content::set_script(std::string_view name, std::string_view text) {
  std::pair<std::string, std::string> script(name, text);  // they may point into the old one
  erase_script(name);
  save_scripts();
  script_bytes_ += bytes_of({script.first, script.second});
  script_digest_ += hash_of(script.second, hash_of(script.first, 0));
  work_ += work_per_key + script.second.size();
  scripts_.insert(std::move(script));
}

void Content::erase_script(std::string_view name) {
  const auto found = scripts_.find(name);
  if (found == scripts_.end()) return;
  save_scripts();
  script_bytes_ -= bytes_of({found->first, found->second});
  script_digest_ -= hash_of(found->second, hash_of(found->first, 0));
  scripts_.erase(found);
}

void Content::erase_scripts() {
  if (!scripts_.empty()) save_scripts();
  scripts_.clear();
  script_bytes_ = 0;
  script_digest_ = 0;
}

}  // namespace piccolo::store
