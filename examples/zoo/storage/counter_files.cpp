#include "storage/counter_files.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/piccolo.hpp"

namespace piccolo::zoo {
namespace {

template <class T>
std::span<const std::byte> bytes_of(const T& value) noexcept {
  return std::as_bytes(std::span(&value, 1));
}
template <class T>
std::span<std::byte> space_of(T& value) noexcept {
  return std::as_writable_bytes(std::span(&value, 1));
}

}  // namespace

// After a power loss, a page of the log can have zeros, or an addition from before the last
// snapshot. Neither has the check for this `total`, the counter before the addition.
std::uint64_t CounterFiles::check_of(const Addition& addition, std::uint64_t total) noexcept {
  return mix(mix(addition.client, addition.number), total);
}

void CounterFiles::apply(const Addition& addition) noexcept {
  counts_.last[addition.client] = addition.number;
  ++counts_.total;
}

// ---- recovery ----

Task<Result<void>> CounterFiles::recover() {
  counts_ = Counts();
  Result<void> done = co_await read("snapshot", space_of(counts_));
  if (done && mistake_ == StorageMistake::divides_snapshot)
    done = co_await read("total", space_of(counts_.total));
  if (!done) co_return done;
  Result<File> opened = co_await env_.storage.open("log", OpenMode::create);
  if (!opened) co_return failure(opened.error());
  log_ = std::move(*opened);
  Log log;
  const Result<std::uint64_t> bytes = co_await log_.read_at(0, space_of(log));
  if (!bytes) co_return failure(bytes.error());
  replay(log, *bytes);
  // A killed process may have left additions that are not durable yet.
  done = co_await write_snapshot();
  co_return done;
}

// A missing file leaves `into` as it is.
Task<Result<void>> CounterFiles::read(std::string path, std::span<std::byte> into) {
  Result<File> file = co_await env_.storage.open(path, OpenMode::read);
  if (!file && file.error() == std::errc::no_such_file_or_directory) co_return Result<void>();
  if (!file) co_return failure(file.error());
  const Result<std::uint64_t> bytes = co_await file->read_at(0, into);
  if (!bytes) co_return failure(bytes.error());
  co_return Result<void>();
}

void CounterFiles::replay(const Log& log, std::uint64_t bytes) {
  if (bytes < page) return;
  const std::size_t count = bytes / page - 1;
  // A crash can leave a new snapshot beside the old log.
  std::size_t index = counts_.total - std::min(log.total, counts_.total);
  if (mistake_ == StorageMistake::replays_all) index = 0;
  for (; index < count; ++index) {
    const Addition& addition = log.additions[index];
    const bool is_right = addition.check == check_of(addition, log.total + index);
    if (!is_right && mistake_ != StorageMistake::trusts_size) return;
    apply(addition);
  }
}

// ---- additions ----

Task<Result<void>> CounterFiles::count(std::uint64_t client, std::uint64_t number) {
  if (logged_ == additions_max) {
    const Result<void> written = co_await write_snapshot();
    if (!written) co_return written;
  }
  if (number <= counts_.last[client]) co_return Result<void>();
  Addition addition{.client = client, .number = number, .check = 0};
  addition.check = check_of(addition, counts_.total);
  const Result<void> logged = co_await log(&addition);
  // After an error nobody knows what the log contains, so the next addition needs a new one.
  logged_ = logged ? logged_ + 1 : additions_max;
  if (logged) apply(addition);
  co_return logged;
}

Task<Result<void>> CounterFiles::log(const Addition* addition) {
  const Result<void> written = co_await log_.append(bytes_of(*addition));
  if (!written || mistake_ == StorageMistake::answers_early) co_return written;
  Result<void> synced = co_await log_.sync();
  while (!synced && mistake_ == StorageMistake::syncs_again) {
    const auto slept = co_await env_.clock.sleep_for(std::chrono::milliseconds(10));
    if (!slept) co_return slept;
    synced = co_await log_.sync();
  }
  co_return synced;
}

// ---- snapshots ----

Task<Result<void>> CounterFiles::write_snapshot() {
  logged_ = additions_max;
  Result<void> done;
  if (mistake_ == StorageMistake::removes_first) done = co_await env_.storage.remove("snapshot");
  if (mistake_ == StorageMistake::divides_snapshot)
    done = co_await replace("total", bytes_of(counts_.total));
  if (done || mistake_ == StorageMistake::removes_first)
    done = co_await replace("snapshot", bytes_of(counts_));
  if (!done) co_return done;
  env_.probes.reached("a new snapshot");
  done = co_await log_.truncate(0);
  const Log empty{.total = counts_.total};
  const std::span<const std::byte> start = bytes_of(empty).first(page);
  if (done) done = co_await log_.append(start);
  if (done) logged_ = 0;
  co_return done;
}

Task<Result<void>> CounterFiles::replace(std::string path, std::span<const std::byte> content) {
  const std::string new_path = path + ".new";
  Result<File> file = co_await env_.storage.open(new_path, OpenMode::create);
  if (!file) co_return failure(file.error());
  Result<void> done = co_await file->write_at(0, content);
  if (done && mistake_ != StorageMistake::renames_unsynced) done = co_await file->sync();
  if (done) done = co_await env_.storage.rename(new_path, path);
  if (done && mistake_ != StorageMistake::forgets_folder)
    done = co_await env_.storage.sync_directory(".");
  co_return done;
}

}  // namespace piccolo::zoo
