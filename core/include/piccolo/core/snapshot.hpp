#pragma once

// Large files that are replaced as a whole, such as a snapshot of a node's state.
//
//   SnapshotWriter writer(env.storage, "state");
//   for (const Page& page : pages) {
//     const Result<void> written = co_await writer.write(page.bytes());
//     if (!written) co_return written;
//   }
//   co_return co_await writer.commit();
//
// Both classes work in slices of 256 KiB, each with a checksum. So they never hold the event loop
// for long, and need little memory, however large the file is. For a few kilobytes, `AtomicFile` is
// simpler. docs/reference/record-log.md has the format.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Writes a large file piece by piece, and then puts it in place of the old one atomically.
//
// It must outlive its tasks. It writes to the path with ".new" appended, so there must be only one
// writer for a path at a time. Until `commit`, readers see the old file. After a crash, a power
// loss or a failed `commit`, the path has either the whole old or the whole new content. A writer
// that does not commit may leave its ".new" file behind, which the next one replaces.
//
// The functions fail with the errors of `Storage`, and with `concurrent_write` if another call is
// pending. After any other error or a cancellation, all further calls fail, so create a new writer.
class SnapshotWriter {
 public:
  SnapshotWriter(Storage& storage, std::string path);
  ~SnapshotWriter();
  SnapshotWriter(const SnapshotWriter&) = delete;
  SnapshotWriter& operator=(const SnapshotWriter&) = delete;

  // Appends any number of bytes. Other tasks run meanwhile, so the bytes must stay valid and
  // unchanged until it has completed.
  Task<Result<void>> write(std::span<const std::byte> bytes);
  Task<Result<void>> write(std::string_view text);
  // Completes when the new content is durable under the path. Later calls fail with
  // `bad_file_descriptor`.
  Task<Result<void>> commit();

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

// Reads a file of `SnapshotWriter` piece by piece, and verifies each piece before it returns it.
//
// It must outlive its tasks, and allows one call at a time. Once it has opened the file, it keeps
// reading that content, even if a writer replaces it.
//
// The functions fail with `no_such_file_or_directory` if no snapshot was ever committed, with
// `damaged_data`, with `unknown_version` if a later release wrote the file, and with the errors of
// `Storage`. Damage can show in any call, so use the state only when you have read all of it. After
// an error or a cancellation, all further calls fail, so create a new reader.
class SnapshotReader {
 public:
  SnapshotReader(Storage& storage, std::string path);
  ~SnapshotReader();
  SnapshotReader(const SnapshotReader&) = delete;
  SnapshotReader& operator=(const SnapshotReader&) = delete;

  // Opens the file, makes sure that it is durable, and returns the size of its content. If you
  // leave this call out, the first `read` makes it.
  Task<Result<std::uint64_t>> open();
  // Fills the buffer with the next bytes, and returns their number. That is less than the size of
  // the buffer only at the end of the content.
  Task<Result<std::size_t>> read(std::span<std::byte> buffer);

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace piccolo
