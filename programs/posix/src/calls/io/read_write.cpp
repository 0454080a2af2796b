// read(2), write(2), their variants, and the position of a file.

#include <sys/mman.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <optional>
#include <utility>

#include "calls/io/buffers.hpp"
#include "calls/io/certificates.hpp"
#include "calls/io/io.hpp"
#include "calls/io/open_files.hpp"
#include "calls/io/stored.hpp"
#include "calls/io/terminals.hpp"
#include "calls/io/waiting.hpp"
#include "files/pipe.hpp"
#include "process/buffered_lines.hpp"
#include "process/process_tree.hpp"
#include "process/race_report.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {
namespace {

// The arguments of a read or write besides its file and buffers.
struct Transfer {
  std::optional<off_t> offset = std::nullopt;  // empty: at the position of the file
  Flags<transfer_flags> flags = {};

  std::optional<std::uint64_t> offset_after(std::uint64_t bytes) const noexcept {
    if (!offset) return std::nullopt;
    return static_cast<std::uint64_t>(*offset) + bytes;
  }
  bool waits_for(const File& file) const noexcept {
    return is_blocking(file) && !flags.has(RWF_NOWAIT);
  }
};

// The checks of Linux, in its order.
OrErrno<File*> file_for_transfer(const Call& call, Fd fd, const OrErrno<GuestBuffers>& buffers,
                                 const Transfer& how, bool (*is_allowed)(const File&)) {
  if (how.offset && *how.offset < 0) return std::unexpected(-EINVAL);
  File* const file = usable_file(call, fd);
  if (file == nullptr) return std::unexpected(-EBADF);
  if (how.offset && !file->is_stored() && !has_offsets(*file)) return std::unexpected(-ESPIPE);
  if (!is_allowed(*file)) return std::unexpected(-EBADF);
  if (!buffers) return std::unexpected(buffers.error());
  if (how.offset_after(buffers->size()) > std::uint64_t{INT64_MAX}) return std::unexpected(-EINVAL);
  if (buffers->size() > 0 && how.flags.unknown() != 0) return std::unexpected(-EOPNOTSUPP);
  return file;
}

// ---- reading ----

// How much to ask of a stream so that a bad buffer loses no data, or -EFAULT.
SysResult size_to_read(const Call& call, File& file, const GuestBuffers& into, std::size_t size) {
  const std::size_t usable = into.accessible(call.process, PROT_WRITE, size);
  if (usable == size) return static_cast<SysResult>(size);
  const SysResult there = file.ready() == 0 ? 0 : file.peek(scratch_buffer(size));
  if (there <= static_cast<SysResult>(usable))
    return static_cast<SysResult>(file.can_poll() || usable == 0 ? size : usable);
  return usable < page_bytes ? -EFAULT : static_cast<SysResult>(usable - usable % page_bytes);
}

SysResult read_unstored(const Call& call, File& file, const GuestBuffers& into,
                        const Transfer& how) {
  if (const SysResult held = check_foreground(call, file, TerminalUse::read); held != 0)
    return held;
  const SysResult first = size_to_read(call, file, into, std::min(into.size(), transfer_step));
  if (first < 0) return first;
  std::size_t done = 0;
  const auto done_or = [&done](SysResult error) {
    return done > 0 ? static_cast<SysResult>(done) : error;
  };
  for (auto size = static_cast<std::size_t>(first);;
       size = std::min(into.size() - done, transfer_step)) {
    const std::span<std::byte> buffer = scratch_buffer(size);
    const std::optional<std::uint64_t> offset = how.offset_after(done);
    const SysResult got = offset ? file.read_at(*offset, buffer) : file.read(buffer);
    if (got == -EAGAIN && done == 0 && how.waits_for(file)) {
      const SysResult waited = wait_for_file(call, file, file.read_patience);
      if (waited == -EAGAIN && time_out_terminal(file)) continue;
      return waited;
    }
    if (got <= 0) return done_or(got);
    const auto data = buffer.first(static_cast<std::size_t>(got));
    if (call.process.tree.settings.line_buffered) note_read_lines(call.process, file, data);
    note_read_certificates(call.process.env, file, data);
    const std::size_t copied = into.scatter(call.process, done, data);
    done += copied;
    if (copied < transfer_step || done == into.size() || file.can_poll()) return done_or(-EFAULT);
  }
}

SysResult read_into(const Call& call, Fd fd, OrErrno<GuestBuffers> into, const Transfer& how) {
  const OrErrno<File*> found = file_for_transfer(call, fd, into, how, &is_readable);
  if (!found) return found.error();
  File& file = **found;
  if (into->size() == 0 && (into->is_vector() || file.is_stored() || is_stream(file))) return 0;
  if (!file.is_stored()) return read_unstored(call, file, *into, how);
  return call.later(read_stored(call, &file, std::move(*into), how.offset_after(0)));
}

// ---- writing ----

// /dev/null and /dev/zero do not look at the data.
bool discards_writes(const File& file) {
  const struct stat status = file_status(file);
  return S_ISCHR(status.st_mode) &&
         (status.st_rdev == makedev(1, 3) || status.st_rdev == makedev(1, 5));
}

// The number of bytes that the file took of those after `done`.
SysResult write_step(const Call& call, File& file, const GuestBuffers& from, std::size_t done,
                     std::size_t size, const Transfer& how) {
  std::span<std::byte> data = scratch_buffer(size);
  if (const std::size_t copied = from.gather(call.process, done, data); copied < size) {
    if (discards_writes(file)) return static_cast<SysResult>(size);
    if (copied < page_bytes) return -EFAULT;
    data = data.first(copied - copied % page_bytes);
  }
  if (call.process.tree.settings.line_buffered && done == 0)
    report_late_lines(call.process, file, data);
  if (call.process.tree.settings.writes_output)
    call.process.tree.note_write(call.process, call.thread, file);
  const std::optional<std::uint64_t> offset = how.offset_after(done);
  const SysResult taken = offset ? file.write_at(*offset, data) : file.write(data);
  const auto& wrote_output = call.process.tree.settings.wrote_output;
  if (wrote_output && taken > 0 && &file == call.process.files.find(STDOUT_FILENO))
    wrote_output(call.process.id, data.first(static_cast<std::size_t>(taken)));
  return taken;
}

bool raises_sigpipe(File& file, std::uint64_t written) {
  const auto* const socket = dynamic_cast<const Socket*>(&file);
  if (socket != nullptr && socket->type != SOCK_STREAM) return false;
  return written == 0 || pipe_of(file) != nullptr;
}

// A blocking write to a stream goes on until all is written. `Thread::written` has its progress.
SysResult write_unstored(const Call& call, File& file, const GuestBuffers& from,
                         const Transfer& how) {
  constexpr std::size_t later_step = std::size_t{64} << 10U;  // a message needs the first one only
  if (const SysResult held = check_foreground(call, file, TerminalUse::write); held != 0)
    return held;
  std::uint64_t& done = call.thread.written;
  while (true) {
    const std::size_t size = std::min(from.size() - done, done == 0 ? transfer_step : later_step);
    SysResult taken = write_step(call, file, from, done, size, how);
    if (taken == -EAGAIN && how.waits_for(file))
      taken = wait_for_file(call, file, file.write_patience);
    if (taken == -EPIPE && raises_sigpipe(file, done))
      call.process.send_signal(SIGPIPE, call.thread.id);
    if (taken == call_waits || (taken <= 0 && done == 0)) return taken;
    if (taken <= 0) break;
    done += static_cast<std::uint64_t>(taken);
    if (done == from.size()) break;
    if (static_cast<std::size_t>(taken) < size && !(how.waits_for(file) && is_stream(file))) break;
  }
  return static_cast<SysResult>(done);
}

SysResult write_from(const Call& call, Fd fd, OrErrno<GuestBuffers> from, const Transfer& how) {
  const OrErrno<File*> found = file_for_transfer(call, fd, from, how, &is_writable);
  if (!found) return found.error();
  File& file = **found;
  if (from->size() == 0 && (from->is_vector() || file.is_stored())) return 0;
  if (!file.is_stored()) return write_unstored(call, file, *from, how);
  if (how.flags.has(RWF_NOWAIT) && (file.flags & O_DIRECT) == 0) return -EINVAL;  // as ext4
  return call.later(
      write_stored(call, &file, std::move(*from), how.offset_after(0), how.flags.value));
}

// For preadv2(2) and pwritev2(2).
std::optional<off_t> optional_offset(off_t offset) noexcept {
  return offset == -1 ? std::nullopt : std::optional(offset);
}

}  // namespace

SysResult sys_read(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size) {
  return read_into(call, fd, GuestBuffers::one(into.address, size), {});
}

SysResult sys_pread64(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size,
                      off_t offset) {
  return read_into(call, fd, GuestBuffers::one(into.address, size), {offset});
}

SysResult sys_readv(const Call& call, Fd fd, GuestPtr<iovec> vectors, unsigned count) {
  return read_into(call, fd, GuestBuffers::from(call, vectors.as_const(), count), {});
}

SysResult sys_preadv(const Call& call, Fd fd, GuestPtr<iovec> vectors, unsigned count,
                     off_t offset) {
  return read_into(call, fd, GuestBuffers::from(call, vectors.as_const(), count), {offset});
}

SysResult sys_preadv2(const Call& call, Fd fd, GuestPtr<iovec> vectors, unsigned count,
                      off_t offset, off_t /*unused*/, Flags<transfer_flags> flags) {
  return read_into(call, fd, GuestBuffers::from(call, vectors.as_const(), count),
                   {optional_offset(offset), flags});
}

SysResult sys_write(const Call& call, Fd fd, GuestPtr<const std::byte> data, std::size_t size) {
  if (!call.thread.is_repeated)
    watch_for_race_report(call.process, call.thread, data.address, size);
  return write_from(call, fd, GuestBuffers::one(data.address, size), {});
}

SysResult sys_pwrite64(const Call& call, Fd fd, GuestPtr<const std::byte> data, std::size_t size,
                       off_t offset) {
  return write_from(call, fd, GuestBuffers::one(data.address, size), {offset});
}

SysResult sys_writev(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count) {
  return write_from(call, fd, GuestBuffers::from(call, vectors, count), {});
}

SysResult sys_pwritev(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count,
                      off_t offset) {
  return write_from(call, fd, GuestBuffers::from(call, vectors, count), {offset});
}

SysResult sys_pwritev2(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count,
                       off_t offset, off_t /*unused*/, Flags<transfer_flags> flags) {
  return write_from(call, fd, GuestBuffers::from(call, vectors, count),
                    {optional_offset(offset), flags});
}

SysResult sys_lseek(const Call& call, Fd fd, off_t offset, Symbol<seek_origins> origin) {
  File* const file = usable_file(call, fd);
  if (file == nullptr) return -EBADF;
  return origin.value < 0 || origin.value > SEEK_HOLE ? -EINVAL : file->seek(offset, origin.value);
}

SysResult sys_fadvise64(const Call& call, Fd fd, off_t /*offset*/, off_t size,
                        Symbol<file_advice> advice) {
  File* const file = usable_file(call, fd);
  if (file == nullptr) return -EBADF;
  if (pipe_of(*file) != nullptr) return -ESPIPE;
  return size < 0 || advice.name().empty() ? -EINVAL : 0;
}

SysResult sys_readahead(const Call& call, Fd fd, off_t /*offset*/, std::size_t size) {
  const File* const file = usable_file(call, fd);
  if (file == nullptr || !is_readable(*file)) return -EBADF;
  return file_type(*file) != S_IFREG || size > INT64_MAX ? -EINVAL : 0;
}

}  // namespace piccolo::posix
