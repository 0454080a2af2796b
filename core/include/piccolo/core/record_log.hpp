#pragma once

// An append-only log of numbered records: the write-ahead log of a store, or the log of Raft.
//
//   RecordLog log(env, "log");
//   const Result<void> opened = co_await log.open();
//   if (!opened) co_return env.log.error("log: {} {}", in_words(opened.error()), log.damage());
//   const Result<std::uint64_t> number = co_await log.append(bytes);    // durable from now on
//
//   log.drop_from(message.first);                                       // several changes at once
//   for (const auto& entry : message.entries) log.add(entry);
//   const Result<void> durable = co_await log.sync();
//
// Durability. Changes take effect in their order. After a crash or a power loss, the log has all
// changes up to some point, and that includes every change that a completed `append` or `sync`
// covered. Changes that wait at the same time share one write and one sync of the disk.
//
// Damage. `open` reads the whole log. At its end, it removes changes that a power loss left
// incomplete. If anything else is unreadable, it fails with `damaged_data` and modifies nothing. It
// takes damage to the changes that were written last for a power loss: see log_segment.hpp.
// Before it begins a segment, it reads those back, and fails with `damaged_data` if they differ.
//
// Errors. After a write or a sync has failed, all changes fail with the same error until the log is
// opened again. Canceling a task that waits for a change does not cancel the change.
//
// A full disk is no error: changes wait until there is space again. With a reserve, the log keeps
// that much space ahead of its end. So a program that looks at `is_full` can stop in time, and what
// it has begun still becomes durable.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <system_error>
#include <vector>

#include "piccolo/core/fiber.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

class Clock;
struct Env;
struct LogEntry;
class SyncOperation;

// A write-ahead log: an append-only sequence of numbered records that survives a power loss.
// It must outlive its tasks. Needs a folder of its own, and 16 bytes of memory for each record.
class RecordLog final : private FiberOwner {
 public:
  // The awaitable that `sync` returns.
  struct Sync {
    using operation_type = SyncOperation;
    RecordLog* log;
    std::uint64_t changes;
  };

  // The end of the durable changes. It never goes back, not even when records are dropped.
  struct Extent {
    std::uint64_t segment = 0;  // the last one; 0: none
    std::uint64_t bytes = 0;    // of that file

    bool operator==(const Extent&) const = default;
  };

  // The log consists of files, its segments. It begins a new one when the last one has reached
  // `segment_bytes`, or later if the disk is full.
  RecordLog(Env& env, std::string folder, std::uint64_t segment_bytes = 64 << 20,
            std::uint64_t reserve_bytes = 0);
  // Changes that are not durable yet may be lost. Who waits for them gets `operation_canceled`.
  ~RecordLog();

  // Creates the folder if it is missing. All records that it finds are durable when it completes.
  // Fails with `damaged_data`, with `unknown_version` if another version of Piccolo wrote the log,
  // with `concurrent_write` while changes are being written, and with the errors of `Storage`.
  Task<Result<void>> open();
  // The same, but a log that ends before `known` is damaged: those changes were complete.
  Task<Result<void>> open(Extent known);
  // After `damaged_data`, the place of the damage: "log/0000000003, offset 4112".
  const std::string& damage() const noexcept { return damage_; }
  // False until the first change is written. After that, a log always has a segment. So a program
  // that knows of a durable change can tell a deleted log from a new one.
  bool has_segments() const noexcept { return !segments_.empty(); }
  Extent extent() const noexcept;

  // The durable records have the numbers `first()` to `end() - 1`. A new log begins with number 1.
  std::uint64_t first() const noexcept { return first_; }
  std::uint64_t end() const noexcept { return first_ + records_.size(); }
  // Gives a durable record. Fails with `result_out_of_range` if there is none with this number, and
  // with `damaged_data`.
  Task<Result<std::vector<std::byte>>> read(std::uint64_t number);
  // Reads several records at once: this one, and as many of the next ones as are beside it on the
  // disk and take less than `bytes_max` together.
  Task<Result<std::vector<std::vector<std::byte>>>> read_from(std::uint64_t number,
                                                              std::uint64_t bytes_max);

  // Adds a record, and completes with its number when it is durable. The record must stay valid
  // until then.
  Task<Result<std::uint64_t>> append(std::span<const std::byte> record);

  // The same without waiting: copies the record, which must be smaller than 4 GiB, and gives its
  // number.
  std::uint64_t add(std::span<const std::byte> record);
  // Drops the record with this number and all later ones. The next record gets the number. If that
  // would leave a gap, all records are dropped.
  void drop_from(std::uint64_t number);
  // Gives `Result<void>`, and completes when all changes made so far are durable.
  [[nodiscard]] Sync sync() noexcept { return {this, changes_}; }

  // Gives `Result<void>`, and completes when more than so many changes are durable. So a task that
  // passes `durable_changes()` each time learns of each group of changes as soon as it is durable,
  // while `sync` may have to wait for the next group.
  [[nodiscard]] Sync sync_beyond(std::uint64_t changes) noexcept { return {this, changes + 1}; }
  // Since the log was created.
  std::uint64_t durable_changes() const noexcept { return durable_changes_; }
  // Records before this number are durable, and no change that is not durable yet drops them.
  std::uint64_t settled_end() const noexcept {
    return std::min(end(), std::min(queued_drop_, written_drop_));
  }

  // True if the last attempt to get space has failed, because the disk is full or the process has
  // too many open files. There is another attempt every 500 ms.
  bool is_full() const noexcept { return is_full_; }

  // Frees space: removes the segments that have only records before this one. Other records before
  // it stay.
  Task<Result<void>> drop_before(std::uint64_t number);

 private:
  friend class SyncOperation;
  struct Wake {};
  struct Place {
    std::uint64_t offset;
    std::uint32_t segment;
    std::uint32_t size;  // of the record
  };

  std::string path_of(std::uint32_t segment) const;
  std::error_code damaged(std::uint32_t segment, std::uint64_t offset);
  void forget_records() noexcept;
  Task<Result<void>> recover(Extent known);
  Task<Result<void>> recover_segment(std::uint32_t segment, bool is_last, Extent known);
  Task<Result<void>> repair_end(File* file, std::span<std::byte> content, std::uint64_t end);
  std::uint64_t apply_all(std::span<const std::byte> file, std::uint32_t segment,
                          std::uint64_t offset);
  bool apply(const LogEntry& entry, std::uint32_t segment, std::uint64_t offset);
  void restart_at(std::uint64_t number);

  std::vector<Place> neighbours(std::uint64_t number, std::uint64_t bytes_max) const;

  void change(std::span<const std::byte> record, bool adds);
  void start_writer();
  Task<void> write_changes();
  Task<Result<void>> wait_for_changes();
  bool has_space(std::uint64_t batch) const noexcept;
  Task<Result<void>> get_space(std::uint64_t batch);
  Task<Result<void>> extend_segment(std::uint64_t needed);
  Task<Result<void>> begin_segment();
  Task<Result<void>> check_last_batch();
  Task<Result<File>> create_segment(std::span<const std::byte> first_batch);
  void apply_batch(std::span<const std::byte> batch, std::uint32_t segment);
  void fiber_finished(Fiber& fiber) noexcept override;
  void refuse_changes(std::error_code why) noexcept;
  void wake_waiting() noexcept;

  Executor& executor_;
  Storage& storage_;
  Clock& clock_;
  const std::string folder_;
  const std::string new_path_;  // of a segment that is being created
  const std::uint64_t segment_bytes_;
  const std::uint64_t reserve_bytes_;
  std::error_code error_;  // why it takes no changes
  std::string damage_;

  // Durable.
  std::map<std::uint32_t, File> segments_;
  std::uint64_t last_segment_bytes_ = 0;
  std::uint64_t last_batch_ = 0;  // its offset in the last segment
  std::uint64_t reserved_ = 0;    // size of the last segment with the zeros at its end
  bool is_full_ = false;
  std::uint64_t first_ = 1;
  std::deque<Place> records_;

  // Not durable yet.
  std::vector<std::byte> queue_;
  std::uint64_t next_ = 1;
  std::uint64_t changes_ = 0;  // since the beginning
  std::uint64_t durable_changes_ = 0;
  // The lowest number from which on records are dropped, by changes that wait or are being written.
  std::uint64_t queued_drop_ = UINT64_MAX;
  std::uint64_t written_drop_ = UINT64_MAX;
  detail::WaitList<SyncOperation> waiting_;
  std::uint64_t writers_ = 0;
  std::unique_ptr<Fiber> writer_;  // while the log is open
  Mailbox<Wake> wake_writer_{1};
};

// The state of a pending `RecordLog::sync`.
class SyncOperation final : public BasicOperation<SyncOperation, void> {
 public:
  explicit SyncOperation(const RecordLog::Sync& call) noexcept
      : log_(*call.log), changes_(call.changes) {}
  ~SyncOperation() { this->abandon(); }

  void start();
  void forget() noexcept { log_.waiting_.erase(*this); }
  void complete(Result<void> result) noexcept {
    fiber_->took_effect();
    finish(result);
  }

  SyncOperation* previous = nullptr;
  SyncOperation* next = nullptr;

 private:
  friend class RecordLog;
  RecordLog& log_;
  const std::uint64_t changes_;  // that must be durable
};

}  // namespace piccolo
