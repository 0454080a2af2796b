#pragma once

// The state of the store: keys and their strings, hashes and sorted sets. It is a deterministic
// state machine: after the same requests in the same order, it has the same content and has given
// the same replies on every machine.
//
//   Keyspace keyspace;
//   std::string text;
//   Reply replies(text);
//   keyspace.execute(requests, replies);
//
// Snapshots are taken in slices, between which commands go on:
//
//   keyspace.begin_snapshot();
//   std::string slice;
//   while (keyspace.next_slice(slice)) { write it; slice.clear(); }
//
// It has no clock. Time passes when it applies the header of an entry (entry_header.hpp).
//
// Apart from KEYS, nothing takes longer than a few milliseconds, also with tens of millions of
// keys: they are divided into many small tables, and removed or expired keys are freed a few at a
// time.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/core/result.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

struct Command;  // NOLINT(bugprone-forward-declaration-namespace): commands.hpp defines it
class Content;
class Executor;

// Of a value that APPEND or SETRANGE makes. Other values are limited by the size of a request.
inline constexpr std::size_t value_bytes_max = std::size_t{16} << 20U;

// Is called while a keyspace executes a request or a header, and must not use the keyspace.
class KeyspaceListener {
 public:
  // `event` has the name that it has in Redis: "set", "del", "expire", "expired", ...
  virtual void changed(std::string_view event, std::string_view key) = 0;
  // FLUSHALL or FLUSHDB has removed all keys.
  virtual void flushed() = 0;
  // `Keyspace::clear`: the content is being replaced, and the changes will not be reported.
  virtual void replaced() = 0;
  virtual void published(std::string_view channel, std::string_view message) = 0;

  KeyspaceListener(const KeyspaceListener&) = delete;
  KeyspaceListener& operator=(const KeyspaceListener&) = delete;

 protected:
  KeyspaceListener() noexcept = default;
  ~KeyspaceListener() = default;
};

class Keyspace {
 public:
  static constexpr std::size_t tables_max = 4096;
  static constexpr std::size_t default_slice_bytes = 64 << 10;
  // A header frees at most so many expired keys.
  static constexpr std::size_t expired_per_header = 250;

  // A keyspace begins with data version 1. What raises it, besides a header or a snapshot?
  enum class Upgrade : std::uint8_t {
    on_demand,  // the first request that needs a newer version
    // Nothing: such a request gets an error. For members of a store. From data version 4 on, a
    // write after `EntryHeader::entry_work` gets a dot for its reply, and must be sent again.
    by_header,
  };

  // `seed` places the keys in their tables. If it is secret, clients cannot choose keys that
  // collide. It does not change replies and digests, only the order of keys in snapshots.
  // `longest_replies`: in bytes, for one call of `execute`. Reads that would exceed it by more than
  // one value get an error. So does a `SET NX GET` that finds the key, because it only reads. The
  // limit never affects the content.
  // `tables`: a power of two, up to `tables_max`. With fewer, large data causes longer pauses.
  explicit Keyspace(std::uint64_t seed = 0, std::size_t longest_replies = replies_bytes_max,
                    std::size_t tables = tables_max, Upgrade upgrade = Upgrade::on_demand);
  ~Keyspace();
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  // Executes requests, one directly behind the other, and appends one reply for each. Anything but
  // a valid read or write gets an error. Bytes that are not a request end the execution. If the
  // first one is the header of an entry, it is applied, and has no reply.
  void execute(std::string_view requests, Reply& replies);
  // The same changes, when nobody waits for the replies.
  void execute(std::string_view requests);

  // Speeds up requests for these keys that follow at once. Further keys are ignored.
  static constexpr std::size_t prefetched_max = 256;
  void prefetch(std::span<const std::string_view> keys) const noexcept;

  // Raises the data version, moves the time, sets the quota, and frees some expired keys.
  void apply(const EntryHeader& header);
  // Tells reads the leader's present time, until the next header: `elapsed_ms` after `time_ms()`.
  // TTL and TIME use it. It expires no key, and has no effect on writes.
  void set_present(std::int64_t elapsed_ms, std::int64_t wall_ms) noexcept;
  // Tells reads the index of the last applied entry, which other members ask for to catch up.
  void set_position(std::uint64_t index) noexcept;
  // Null: none. The listener must outlive its use.
  void set_listener(KeyspaceListener* listener) noexcept;
  // Calls `hook` within requests, after about each `work` units. Null: none. It must not throw.
  // Until it returns, it may only read the numbers below, set the listener, and continue a
  // snapshot.
  void set_progress_hook(std::uint64_t work, std::function<void()> hook) noexcept;

  std::uint32_t data_version() const noexcept;
  std::int64_t time_ms() const noexcept;  // the store time
  // The store time at which the next of the visible keys is gone; later than `time_ms()`. Empty if
  // none has a deadline. A time more than 100 years away is reported as 100 years.
  std::optional<std::int64_t> next_expiry_ms() const noexcept;
  // Whether expired keys remain for further headers to free and to report.
  bool has_expired_keys() const noexcept;
  // Rises with each value or deadline that is set. No key has a higher fencing number.
  std::uint64_t revision() const noexcept;
  // What the quota counts: keys, values, scripts, and a fixed amount for each.
  std::uint64_t used_bytes() const noexcept;
  std::uint64_t quota_bytes() const noexcept;  // of the last header; 0: none
  // Rises by about 1 for each byte that was hashed or copied. For callers that bound their pauses.
  std::uint64_t work() const noexcept;

  std::uint64_t size() const noexcept;  // keys, without expired ones
  std::uint64_t keys_with_deadline() const noexcept;
  std::uint64_t expired_keys() const noexcept;  // that this object has freed
  // Two keyspaces with the same content have the same digest, whatever their seed. Others differ,
  // except with a probability of 2^-64. From data version 2 on, the content includes time,
  // deadlines, revisions and scripts. Costs nothing.
  std::uint64_t digest() const noexcept;

  // Begins a snapshot of the content as it is now, and drops an unfinished one.
  void begin_snapshot();
  // Appends the next part, about `bytes`, or more if a value is longer. Returns false, and appends
  // nothing, at the end of the snapshot.
  bool next_slice(std::string& to, std::size_t bytes = default_slice_bytes);
  // Drops an unfinished snapshot, which needs more memory with each change.
  void drop_snapshot();

  // Removes everything, and returns to data version 1.
  void clear();
  // Adds the keys of a slice. To restore a snapshot, `clear`, then restore all slices, in any
  // order. A missing slice shows in `digest`. Fails with `damaged_data`, or with `unknown_version`
  // if the slice is intact but has a record that this build does not know.
  Result<void> restore(std::string_view slice);
  // A slice to put after all slices of a snapshot of any version, when a new store begins with it.
  // It raises the data version to 2, and all fencing numbers by at least 2^32 and to at least the
  // clock in microseconds. That can overtake the clock, which `ServerFiles::restore` avoids.
  // `wall_ms`: the present time since 1970.
  static std::string revision_jump_slice(std::int64_t wall_ms);

  class Draft;  // for the leader of a store

 private:
  std::unique_ptr<Content> content_;
  std::unique_ptr<Executor> executor_;
  std::size_t longest_replies_;
};

}  // namespace piccolo::store
