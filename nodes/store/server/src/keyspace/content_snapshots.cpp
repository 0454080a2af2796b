// How a content is written to a snapshot, and restored from one.

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "keyspace/content.hpp"
#include "keyspace/records.hpp"
#include "keyspace/revision_jump.hpp"
#include "keyspace/slice.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::store {

void Content::begin_snapshot() {
  std::deque<std::string> head;
  const auto add = [&head](const Record& record) { append_record(head.emplace_back(), record); };
  if (counters_.version != first_data_version) add(record_of(counters_));
  for (const auto& [name, text] : scripts_) add({Record::Kind::script, {}, name, text});
  for (const Tombstones::Slot& slot : tombstones_.slots()) {
    if (slot.revision == 0) continue;
    add({Record::Kind::tombstone, {slot.hash, slot.revision, slot.revision_of_others}});
  }
  if (snapshot_) snapshot_->drop(trash_);
  snapshot_.emplace(tables_, seed_, ++snapshots_, std::move(head));
}

bool Content::next_slice(std::string& to, std::size_t bytes) {
  if (snapshot_ && snapshot_->next_slice(to, bytes)) return true;
  snapshot_.reset();
  return false;
}

void Content::drop_snapshot() {
  if (snapshot_) snapshot_->drop(trash_);
  snapshot_.reset();
}

void Content::clear() {
  drop_keys();
  erase_scripts();
  counters_ = Counters();
  deadlines_ = Deadlines();
  tombstones_ = Tombstones();
  if (listener_ != nullptr) listener_->replaced();
}

Result<void> Content::restore(std::string_view slice) {
  if (!is_sealed(slice)) return failure(Errc::damaged_data);
  for (std::string_view rest = slice.substr(slice_header); !rest.empty();) {
    const std::optional<Record> record = take_record(rest);
    if (!record) return failure(Errc::unknown_version);
    restore_record(*record);
  }
  return {};
}

void Content::restore_record(const Record& record) {
  switch (record.kind) {
    case Record::Kind::plain_key:
    case Record::Kind::revised_key:
    case Record::Kind::expiring_key:
    case Record::Kind::collection: {
      const Item item = item_in(record);
      return has_index(item.type) ? put_indexed(item) : put(item);
    }
    case Record::Kind::counters: {
      const std::int64_t earliest = counters_.time_ms;
      counters_ = counters_in(record);
      counters_.time_ms = std::max(counters_.time_ms, earliest);
      return deadlines_.advance(counters_.time_ms);
    }
    case Record::Kind::script:
      return set_script(record.key, record.value);
    case Record::Kind::tombstone:
      return tombstones_.put({record.numbers[0], record.numbers[1], record.numbers[2]});
    case Record::Kind::revision_jump:
      return jump_revision(counters_, record.numbers[0]);
  }
}

}  // namespace piccolo::store
