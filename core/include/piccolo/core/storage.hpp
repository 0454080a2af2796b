#pragma once

// Files that outlive their process. Each process has one folder of its own; all paths are relative
// to it.
//
//   Result<File> file = co_await env.storage.open("vote", OpenMode::create);
//   if (!file) co_return failure(file.error());
//   Result<void> done = co_await file->write_at(0, bytes);    // survives the end of the process
//   if (done) done = co_await file->sync();                   // the content survives a power loss
//   if (done) done = co_await env.storage.sync_directory(".");  // and so does its name
//
// Durability. A killed process loses nothing that a completed change gave to the kernel. A power
// loss keeps everything that was synced. Of all other changes it keeps any part: single pages of
// 4096 bytes, a new size without the new content (then the file has zeros there), and the first few
// of the changes of names. The last page written may be a mix of old and new. After a `sync` has
// failed, assume nothing about the changes that it covered, even if a later `sync` succeeds.
//
// Order. Operations that are pending at the same time take effect in any order; await one to have
// the next come after it. Canceled operations have taken effect in full, in part or not at all, and
// do not interfere with later ones.
//
// Buffers and paths must stay valid until the operation completes. Then they belong to the caller
// again, also when the operation was canceled. The storage belongs to the environment's thread.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "piccolo/core/operation.hpp"

namespace piccolo {

class File;
class FileBackend;
class Storage;

enum class OpenMode : std::uint8_t {
  read,        // an existing file, which cannot be changed through this handle
  write,       // an existing file
  create,      // creates the file if it is missing
  create_new,  // `file_exists` if it is not
};

// One name in a directory; new code calls it `DirectoryEntry`.
struct FolderEntry {
  std::string name;
  bool is_folder = false;
  bool is_directory() const noexcept { return is_folder; }
  bool operator==(const FolderEntry&) const = default;
};

// ext4's limit with blocks of 4096 bytes.
inline constexpr std::uint64_t file_size_max = 4096 * std::uint64_t{0xffff'ffff};

// ---- for environments: requests, and the operations that wait for them ----

// A file operation with its arguments, as an environment receives it.
struct StorageRequest {
  enum class Kind : std::uint8_t {
    open,
    rename,
    remove,
    create_folder,
    list,
    sync_folder,
    read,
    write,
    append,
    size,
    truncate,
    allocate,
    sync,
  };

  Storage* storage = nullptr;  // null for a closed file
  Kind kind = Kind::open;
  OpenMode mode = OpenMode::read;
  bool and_sync = false;        // of `write`: if it succeeds, a `sync` of the file follows
  FileBackend* file = nullptr;  // of an operation on an open file
  std::string_view path;
  std::string_view new_path;        // of `rename`
  std::uint64_t offset = 0;         // of `truncate` and `allocate`: the size
  std::span<std::byte> buffer;      // of `read`
  std::span<const std::byte> data;  // of `write` and `append`

  bool changes_content() const noexcept {
    return kind == Kind::write || kind == Kind::append || kind == Kind::truncate ||
           kind == Kind::allocate;
  }
  bool is_sync() const noexcept { return kind == Kind::sync || kind == Kind::sync_folder; }
  // The one that follows this `write`.
  StorageRequest its_sync() const noexcept;
};

// "write_at": the function of `File` or `Storage`.
std::string_view storage_call_name(StorageRequest::Kind kind) noexcept;

// The environment's answer to a `StorageRequest`.
// What the program gets. Only the member that belongs to the request is set.
struct StorageAnswer {
  std::error_code error;
  std::uint64_t number = 0;     // bytes read, or a size
  FileBackend* file = nullptr;  // opened
  std::vector<FolderEntry> entries;
};

// A request whose answer a program awaits.
class StorageJob {
 public:
  StorageJob(const StorageJob&) = delete;
  StorageJob& operator=(const StorageJob&) = delete;

  const StorageRequest request;
  void* backend = nullptr;  // the environment's own

  // Called by the environment once, unless `Storage::forget` was called before.
  virtual void complete(StorageAnswer&& answer) noexcept = 0;

 protected:
  StorageJob(const StorageRequest& what, Operation& operation) noexcept
      : request(what), operation_(operation) {}
  ~StorageJob() = default;

  // Paths and offsets that no environment accepts.
  std::error_code complaint() const noexcept;
  // A pending change of the same bytes, or null.
  const StorageJob* conflicting() const noexcept;
  void hand_over();
  void take_back() noexcept;
  void leave_file() noexcept;

 private:
  friend class File;
  Operation& operation_;
  StorageJob* next_ = nullptr;  // of the pending operations on the file
};

// An open file, as an environment implements it. Its operations go to its `Storage`.
class FileBackend {
 public:
  FileBackend(const FileBackend&) = delete;
  FileBackend& operator=(const FileBackend&) = delete;
  // The handle is gone, and no operation is pending.
  virtual void release() noexcept = 0;

 protected:
  explicit FileBackend(Storage& storage) noexcept : storage_(storage) {}
  ~FileBackend() = default;

 private:
  friend class File;
  friend class StorageJob;
  Storage& storage_;
  StorageJob* pending_ = nullptr;
};

template <class T>
class StorageOperation;

// The awaitable that a function of `File` or `Storage` returns.
// `co_await` turns it into the operation.
template <class T>
struct StorageCall {
  using operation_type = StorageOperation<T>;
  StorageRequest request;
};

// ---- for programs ----

// An open file; the handle can be moved, and its destructor closes the file. Operations on a closed
// file fail with `bad_file_descriptor`, and all can fail with `io_error` and `operation_canceled`.
//
// Two changes of the same bytes at the same time are a mistake: the second one fails with
// `concurrent_write`. `append`, `truncate` and `allocate` count as changes of the whole file.
class File {
 public:
  File() noexcept = default;
  explicit File(FileBackend& backend) noexcept : backend_(&backend) {}
  File(File&& other) noexcept : backend_(std::exchange(other.backend_, nullptr)) {}
  File& operator=(File&& other) noexcept {
    if (this != &other) {
      close();
      backend_ = std::exchange(other.backend_, nullptr);
    }
    return *this;
  }
  ~File() { close(); }

  // The number of bytes read: less than the buffer holds only at the end of the file, and 0 behind
  // it.
  [[nodiscard]] StorageCall<std::uint64_t> read_at(std::uint64_t offset,
                                                   std::span<std::byte> buffer) noexcept;
  // Writes all of `data`, and fills a gap before it with zeros. Fails with `no_space_on_device`,
  // and `file_too_large` beyond `file_size_max`; then part of the data may have been written.
  [[nodiscard]] StorageCall<void> write_at(std::uint64_t offset,
                                           std::span<const std::byte> data) noexcept;
  // `write_at`, and then `sync`. Faster than both one after the other.
  [[nodiscard]] StorageCall<void> write_and_sync(std::uint64_t offset,
                                                 std::span<const std::byte> data) noexcept;
  // Writes at the end of the file; otherwise as `write_at`.
  [[nodiscard]] StorageCall<void> append(std::span<const std::byte> data) noexcept;

  [[nodiscard]] StorageCall<std::uint64_t> size() noexcept;
  // Cuts the file off, or extends it with zeros.
  [[nodiscard]] StorageCall<void> truncate(std::uint64_t size) noexcept;
  // Extends the file with zeros to at least `size` bytes, and reserves the space for them.
  [[nodiscard]] StorageCall<void> allocate(std::uint64_t size) noexcept;

  // Completes when all changes that completed before are durable: the content and the size, but not
  // the name of the file. Calls that wait at the same time share one call of the operating system.
  [[nodiscard]] StorageCall<void> sync() noexcept;

  // Does not sync. Pending operations complete with `operation_canceled`.
  void close() noexcept;
  bool is_open() const noexcept { return backend_ != nullptr; }

 private:
  StorageRequest request(StorageRequest::Kind kind, std::uint64_t offset = 0,
                         std::span<const std::byte> data = {}) const noexcept;

  FileBackend* backend_ = nullptr;
};

// Opens, renames, removes and lists the files in a node's own directory.
// The folder of the process. A path consists of names separated by `/`, such as "log/0001". It
// cannot leave the folder: `..`, empty names and a leading `/` fail with `invalid_path`. The folder
// itself is ".".
//
// Errors are those of Linux: `no_such_file_or_directory`, `file_exists`, `is_a_directory`,
// `not_a_directory`, `directory_not_empty`, `no_space_on_device`, `too_many_files_open`,
// `permission_denied`, `read_only_file_system`, `filename_too_long`. An environment that was given
// no folder fails with `no_folder`.
class Storage {
 public:
  [[nodiscard]] StorageCall<File> open(std::string_view path, OpenMode mode) noexcept;
  // Replaces a file at `to`, if there is one. A power loss leaves the old or the new name, never
  // neither and never both. Without a `sync` of the file before, the new name may have an empty
  // file.
  [[nodiscard]] StorageCall<void> rename(std::string_view from, std::string_view to) noexcept;
  // A file, or an empty folder. Handles of a removed file can still be used.
  [[nodiscard]] StorageCall<void> remove(std::string_view path) noexcept;
  // The parent directory must exist.
  [[nodiscard]] StorageCall<void> create_directory(std::string_view path) noexcept {
    return create_folder(path);
  }
  // Sorted by name.
  [[nodiscard]] StorageCall<std::vector<FolderEntry>> list(std::string_view path) noexcept;
  // Completes when the names in this directory are durable: files created, renamed and removed
  // before. Subdirectories are not included.
  [[nodiscard]] StorageCall<void> sync_directory(std::string_view path) noexcept {
    return sync_folder(path);
  }

  // The earlier name of `create_directory`.
  [[nodiscard]] StorageCall<void> create_folder(std::string_view path) noexcept;
  // The earlier name of `sync_directory`.
  [[nodiscard]] StorageCall<void> sync_folder(std::string_view path) noexcept;

  // For operations. `forget` follows `start` unless the job was completed before. If `start`
  // throws, it has not begun.
  virtual void start(StorageJob& job) = 0;
  virtual void forget(StorageJob& job) noexcept = 0;

 protected:
  Storage() = default;
  ~Storage() = default;
  Storage(const Storage&) = default;
  Storage& operator=(const Storage&) = default;

 private:
  StorageRequest request(StorageRequest::Kind kind, std::string_view path) noexcept;
};

// The state of a pending file operation.
template <class T>
class StorageOperation final : public BasicOperation<StorageOperation<T>, T>, public StorageJob {
 public:
  explicit StorageOperation(const StorageCall<T>& call) noexcept
      : StorageJob(call.request, *this) {}
  ~StorageOperation() { this->abandon(); }

  void start() {
    if (const std::error_code error = complaint()) return this->finish(failure(error));
    if constexpr (std::is_void_v<T>) {
      if (const StorageJob* const first = conflicting()) {
        return this->refuse(Errc::concurrent_write, static_cast<const StorageOperation&>(*first));
      }
    }
    this->fiber_->begins_work();
    hand_over();
  }
  void forget() noexcept { take_back(); }

  void complete(StorageAnswer&& answer) noexcept override {
    leave_file();
    this->fiber_->took_effect();
    if (answer.error) return this->finish(failure(answer.error));
    if constexpr (std::is_void_v<T>) {
      this->finish({});
    } else if constexpr (std::is_same_v<T, File>) {
      this->finish(File(*answer.file));
    } else if constexpr (std::is_same_v<T, std::uint64_t>) {
      this->finish(answer.number);
    } else {
      this->finish(std::move(answer.entries));
    }
  }
};

}  // namespace piccolo
