#pragma once

// The replicated state of a keyspace, without its commands.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "keyspace/deadlines.hpp"
#include "keyspace/elements.hpp"
#include "keyspace/records.hpp"
#include "keyspace/snapshot.hpp"
#include "keyspace/tables.hpp"
#include "keyspace/tombstones.hpp"
#include "keyspace/trash.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::store {

class Content {
 public:
  // The quota counts the bytes of keys, values and scripts, and these for each of them.
  static constexpr std::uint64_t bytes_per_key = 48;
  static constexpr std::uint64_t bytes_per_deadline = 48;
  std::uint64_t value_bytes_of(const Item& item) const noexcept {
    return data_bytes_of(item) + (counts_indexes() ? index_bytes_of(item) : 0);
  }
  std::uint64_t quota_bytes_of(const Item& item) const noexcept {
    return bytes_of(item) + (counts_indexes() ? index_bytes_of(item) : 0);
  }
  // The `work` of finding or changing a short key.
  static constexpr std::uint64_t work_per_key = 256;
  // The positions of `scan` are lower. Clients may parse them as doubles.
  static constexpr unsigned position_bits = 52;

  Content(std::uint64_t seed, std::size_t tables) : seed_(seed), tables_(tables) {}
  ~Content();
  Content(const Content&) = delete;
  Content& operator=(const Content&) = delete;

  const Counters& counters() const noexcept { return counters_; }
  const Deadlines& deadlines() const noexcept { return deadlines_; }
  std::uint64_t size() const noexcept { return size_ - deadlines_.passed(); }
  std::uint64_t digest() const noexcept;
  std::uint64_t used_bytes() const noexcept {
    return key_bytes_ + script_bytes_ + (counts_indexes() ? index_bytes_.all : 0);
  }
  bool exceeds_quota(std::uint64_t by = 0) const noexcept {
    return counters_.quota_bytes != 0 && used_bytes() > by &&
           used_bytes() - by > counters_.quota_bytes;
  }
  // See `Keyspace::work`. In a write, it rises by the same amount on every member.
  std::uint64_t work() const noexcept { return work_; }
  void add_work(std::uint64_t bytes) noexcept {
    work_ += bytes;
    note_progress();
  }
  void set_work(std::uint64_t work) noexcept { work_ = work; }
  void set_progress_hook(std::uint64_t work, std::function<void()> hook) noexcept {
    hook_work_ = hook ? work : UINT64_MAX;
    hook_ = std::move(hook);
  }
  // Calls the hook if that is due. Each call counts a little, for loops that add no `work`.
  void note_progress() const noexcept {
    hooked_at_ -= work_per_key / 4;
    if (work_ - hooked_at_ <= hook_work_) return;
    hooked_at_ = work_;
    hook_();
  }

  std::uint64_t expired_keys() const noexcept { return expired_keys_; }
  // Rises with each change of a key or of the script cache, and with each published message.
  std::uint64_t changes() const noexcept { return changes_; }
  std::uint64_t seed() const noexcept { return seed_; }

  void raise_version(std::uint32_t version) noexcept;
  void apply(const EntryHeader& header);
  void free_expired(std::size_t most);

  // Keys. Expired ones are missing. Entries and values are valid until the next change.

  const Entry* find_entry(std::string_view key) const noexcept;
  // The value of a string. Other types count as missing.
  std::optional<std::string_view> find(std::string_view key) const noexcept;
  void prefetch(std::span<const std::string_view> keys) const noexcept;
  // Gives the key the next revision. `value` may be one that `find` gave.
  void set(std::string_view key, std::string_view value, const std::optional<Expiry>& expiry = {},
           ValueType type = ValueType::string);
  // The same, but writes `part` into the value, after padding it with zero bytes. A missing key
  // counts as empty. On average, the time does not depend on the size of the value.
  void edit(std::string_view key, std::size_t offset, std::string_view part,
            const std::optional<Expiry>& expiry);
  void set_expiry(std::string_view key, const std::optional<Expiry>& expiry) {
    edit(key, 0, "", expiry);
  }
  // Whether a key with so many elements may get an index.
  bool may_index(std::size_t elements) const noexcept {
    return fits_index_budget(elements, IndexedElements::index_bytes_of(elements));
  }
  // Like `set`, for a hash or sorted set that gets an index. `encoded`: see elements.hpp.
  void set_indexed(std::string_view key, std::string_view encoded,
                   const std::optional<Expiry>& expiry, ValueType type);
  // The key must have an index. Changes of its elements must be between these two calls. A key
  // whose index has outgrown the budget loses it.
  IndexedElements& begin_change(std::string_view key);
  void end_change(std::string_view key);
  bool erase(std::string_view key);
  void erase_all();
  std::uint64_t fence_of(const Entry& entry) const noexcept;

  // Visits about `count` keys, and appends those that have not expired. Goes from the position
  // `from` on, in an order that is the same on every member. Returns the position to go on from, or
  // 0 at the end.
  std::uint64_t scan(std::uint64_t from, std::size_t count, std::vector<Entry>& to);

  // WATCH: `watch` changes nothing, and returns a token below 2^54 that any member can check later.
  // `has_changed` misses no change. For a key that was and is missing, it can be wrongly true if
  // other keys were both set and removed in between.
  std::uint64_t watch(std::string_view key) const noexcept;
  bool has_changed(std::string_view key, std::uint64_t token) const noexcept;

  // The script cache, by name. `erase_all` keeps it. Whoever adds to it limits its size.

  using Scripts = std::map<std::string, std::string, std::less<>>;
  const Scripts& scripts() const noexcept { return scripts_; }
  std::uint64_t script_bytes() const noexcept { return script_bytes_; }
  void set_script(std::string_view name, std::string_view text);
  void erase_script(std::string_view name);
  void erase_scripts();

  // Handlers report their changes. Only "expired" and the flush are reported from here.

  void set_listener(KeyspaceListener* listener) noexcept { listener_ = listener; }
  void notify(std::string_view event, std::string_view key) {
    if (listener_ != nullptr) report(Report::changed, event, key);
  }
  void publish(std::string_view channel, std::string_view message) {
    ++changes_;
    if (listener_ != nullptr) report(Report::published, channel, message);
  }

  // All changes after a savepoint are tentative, until `roll_back` undoes them, or `commit` passes
  // them on and tells the listener. A draft is never committed. Savepoints nest. A snapshot that
  // began earlier can go on, but none can begin.
  enum class Purpose : std::uint8_t { draft, script, transaction };
  void set_savepoint(Purpose purpose);
  void roll_back();
  void commit();

  void begin_snapshot();
  bool next_slice(std::string& to, std::size_t bytes);
  void drop_snapshot();
  void clear();
  Result<void> restore(std::string_view slice);

 private:
  struct Hashes {
    std::uint64_t common;  // the same on every member: selects the table
    std::uint64_t seeded;  // selects the slot
  };

  struct ByteRange {
    std::size_t begin;
    std::size_t end;
  };
  static constexpr ByteRange whole_value{0, SIZE_MAX};

  struct IndexBytes {
    std::uint64_t all = 0;
    std::uint64_t of_small_keys = 0;
  };
  struct FlushedKeys {
    Tables tables;
    Deadlines deadlines;
    std::uint64_t size = 0;
    std::uint64_t bytes = 0;
    IndexBytes index_bytes;
    std::uint64_t digest = 0;
  };
  enum class Report : std::uint8_t { changed, published, flushed };
  struct DeferredReport {
    Report kind;
    std::string topic;
    std::string text;
  };
  using SavedKey = std::variant<Entry, std::string>;
  struct Savepoint {
    Purpose purpose;
    Counters counters;
    std::uint64_t work = 0;
    std::uint64_t changes = 0;
    std::uint64_t expired_keys = 0;
    // In the order of the changes: the entries that were replaced or removed, which it owns, and
    // the names of added keys.
    std::vector<SavedKey> keys = {};
    // After a flush, `keys` belong to these tables, and does not grow any more.
    std::optional<FlushedKeys> flushed = {};
    std::vector<std::pair<std::uint64_t, Tombstones::Slot>> tombstones = {};  // by key hash
    std::optional<Scripts> scripts = {};
    std::vector<DeferredReport> reports = {};
  };

  static std::uint64_t data_bytes_of(const Item& item) noexcept {
    return has_index(item.type) ? IndexedElements::State::in(item.value).encoded_bytes
                                : item.value.size();
  }
  static std::uint64_t index_bytes_of(const Item& item) noexcept {
    return has_index(item.type) ? IndexedElements::State::in(item.value).index_bytes : 0;
  }
  static std::uint64_t bytes_of(const Item& item) noexcept {
    return item.key.size() + data_bytes_of(item) + bytes_per_key +
           (item.expiry ? bytes_per_deadline : 0);
  }
  // From data version 5 on, they have their own budget instead.
  bool counts_indexes() const noexcept { return counters_.version < 5; }
  bool fits_index_budget(std::size_t elements, std::uint64_t more_bytes) const noexcept;

  // content_savepoints.cpp
  void report(Report kind, std::string_view topic, std::string_view text);
  // Before the key changes. If it returns true, the savepoint has taken the entry from its table.
  bool save_key(std::string_view key, const Entry* entry) {
    return !savepoints_.empty() && save_key_once(key, entry);
  }
  bool save_key_once(std::string_view key, const Entry* entry);
  bool save_all_keys();
  void save_scripts();
  void put_back(const SavedKey& saved);
  void discard(FlushedKeys keys);
  void settle_elements();
  void settle(IndexedElements& elements);

  std::uint64_t digest_of(const Item& item, std::uint64_t key_hash,
                          const ByteRange& range) noexcept;
  Hashes hashes_of(std::string_view key) const noexcept;
  const Entry* find_stored(std::string_view key) const noexcept;
  bool is_expired(const Entry& entry) const noexcept;
  void report_expired(std::string_view key);
  void before_change(std::size_t table);
  Table& table_to_change(const Hashes& hashes);
  void put(const Item& item);
  void put_indexed(Item item);
  void count_in(Entry entry, std::uint64_t hash, const ByteRange& changed = whole_value);
  void count_out(Entry entry, std::uint64_t hash, const ByteRange& changed = whole_value);
  void drop_keys();
  void clear_table(std::size_t index);
  void restore_record(const Record& record);

  std::uint64_t seed_;
  Tables tables_;
  Counters counters_;
  Deadlines deadlines_;
  Tombstones tombstones_;
  Scripts scripts_;
  std::uint64_t size_ = 0;       // with expired keys
  std::uint64_t key_bytes_ = 0;  // without indexes
  IndexBytes index_bytes_;
  std::uint64_t key_digest_ = 0;
  std::uint64_t script_bytes_ = 0;
  std::uint64_t script_digest_ = 0;

  std::uint64_t work_ = 0;
  std::function<void()> hook_;
  std::uint64_t hook_work_ = UINT64_MAX;
  mutable std::uint64_t hooked_at_ = 0;
  std::uint64_t expired_keys_ = 0;
  std::uint64_t changes_ = 0;
  std::list<Savepoint> savepoints_;
  std::vector<IndexedElements::Reference> unsettled_;  // changed since the first savepoint
  std::size_t compacted_bytes_ = 0;                    // in the present entry
  KeyspaceListener* listener_ = nullptr;
  std::optional<Snapshot> snapshot_;
  std::uint32_t snapshots_ = 0;
  Trash trash_;
};

}  // namespace piccolo::store
