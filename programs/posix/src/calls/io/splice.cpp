// Copies within the kernel: sendfile(2), splice(2), tee(2), vmsplice(2) and copy_file_range(2).

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <vector>

#include "calls/io/buffers.hpp"
#include "calls/io/io.hpp"
#include "calls/io/open_files.hpp"
#include "calls/io/stored.hpp"
#include "calls/io/waiting.hpp"
#include "files/pipe.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t copy_step = std::size_t{64} << 10U;

// One side of a copy.
struct CopyEnd {
  CopyEnd(File& of, GuestPtr<off_t> offset_in_program)
      : file(&of), pipe(pipe_of(of)), offset_at(offset_in_program), waits(is_blocking(of)) {}

  // 0 or -EFAULT.
  SysResult read_offset(const Call& call) {
    if (offset_at) offset = call.read(offset_at);
    return offset_at && !offset ? -EFAULT : 0;
  }
  off_t position() const { return offset ? *offset : file->seek(0, SEEK_CUR); }
  bool is_valid_for(std::size_t size) const {
    return size <= INT64_MAX &&
           (!offset || (*offset >= 0 && *offset <= INT64_MAX - static_cast<off_t>(size)));
  }
  // Anonymous inodes and directories have no bytes to copy.
  bool has_content() const { return file_type(*file) != 0 && file_type(*file) != S_IFDIR; }

  File* file;
  Pipe* pipe;  // null for other files
  GuestPtr<off_t> offset_at;
  std::optional<off_t> offset;  // empty: at the position of the file
  bool waits;
};

SysResult with_sigpipe(const Call& call, SysResult result) {
  if (result == -EPIPE) call.process.send_signal(SIGPIPE, call.thread.id);
  return result;
}

// Turns the -EAGAIN of a pipe into a wait.
SysResult check_pipe(const Call& call, File& file, SysResult state, bool waits) {
  return state == -EAGAIN && waits ? wait_for_file(call, file, {}) : with_sigpipe(call, state);
}

SysResult copy_between_pipes(const Call& call, const CopyEnd& from, const CopyEnd& to,
                             std::size_t size, bool may_wait, bool consumes) {
  if (from.pipe == nullptr || to.pipe == nullptr || from.pipe == to.pipe) return -EINVAL;
  const bool waits = may_wait && from.waits && to.waits;
  SysResult state = check_pipe(call, *from.file, from.pipe->check_input(), waits);
  if (state == 0) state = check_pipe(call, *to.file, to.pipe->check_output(), waits);
  if (state != 0) return state;
  const std::size_t copied = from.pipe->copy_to(*to.pipe, size);
  if (consumes) from.pipe->discard(copied);
  return static_cast<SysResult>(copied);
}

// ---- between a pipe or a file with offsets, and any other file ----
// Other threads can run when a task returns. So only stored files are read and written in tasks.

// A pipe or a file with offsets keeps the bytes. Other files give them away.
SysResult fetch_unstored(const CopyEnd& from, std::span<std::byte> into) {
  if (from.pipe != nullptr) return from.pipe->peek(into);
  if (!has_offsets(*from.file)) return from.file->read(into);
  return from.file->read_at(static_cast<std::uint64_t>(from.position()), into);
}

SysResult put_unstored(const CopyEnd& from, const CopyEnd& to, std::span<const std::byte> data) {
  if (to.pipe != nullptr) {
    if (const SysResult state = to.pipe->check_output(); state != 0) return state;
    const auto at = static_cast<std::uint64_t>(std::max<off_t>(from.position(), 0));
    return static_cast<SysResult>(to.pipe->append(data, at));
  }
  const SysResult taken = to.offset
                              ? to.file->write_at(static_cast<std::uint64_t>(*to.offset), data)
                              : to.file->write(data);
  if (taken > 0 && from.pipe != nullptr) from.pipe->discard(static_cast<std::size_t>(taken));
  return taken;
}

Task<SysResult> put_stored(Call call, Pipe* from, const CopyEnd* to,
                           std::span<const std::byte> data) {
  std::optional<std::uint64_t> offset;
  if (to->offset) offset = static_cast<std::uint64_t>(*to->offset);
  // No other reader may get these bytes while the disk takes its time.
  if (from != nullptr) from->discard(data.size());
  const SysResult taken = co_await store_bytes(call, to->file, data, offset, 0);
  const auto stored = static_cast<std::size_t>(std::max<SysResult>(taken, 0));
  if (from != nullptr) from->put_back(data.subspan(stored));
  co_return taken;
}

void advance_copy(CopyEnd& from, CopyEnd& to, SysResult bytes) {
  if (to.offset) *to.offset += bytes;
  if (from.offset) {
    *from.offset += bytes;
  } else if (has_offsets(*from.file)) {
    from.file->seek(bytes, SEEK_CUR);
  }
}

// Goes on until all is copied, the input ends, or a side that it does not wait for would block.
// After the first bytes, it waits neither for the input nor for a pipe.
Task<SysResult> copy_between_files(Call call, CopyEnd from, CopyEnd to, std::size_t size) {
  std::vector<std::byte> buffer(std::min(size, copy_step));
  size = std::min(size, most_transferred);
  std::size_t done = 0;
  SysResult last = 0;
  while (done < size) {
    std::size_t step = std::min(size - done, buffer.size());
    if (to.pipe != nullptr) step = std::min(step, to.pipe->free_pages() * Pipe::page);
    const std::span<std::byte> space = std::span(buffer).first(step);
    last = to.pipe != nullptr ? to.pipe->check_output() : 0;
    const bool has_room = last == 0;
    if (has_room && from.file->is_stored()) {
      const auto at = static_cast<std::uint64_t>(from.position());
      last = co_await from.file->load(call.process.env, space, at);
    } else if (has_room) {
      last = fetch_unstored(from, space);
    }
    const bool is_input = has_room && last <= 0;  // which has ended, failed or would block
    if (last > 0 && to.file->is_stored()) {
      const auto data = space.first(static_cast<std::size_t>(last));
      last = co_await put_stored(call, from.pipe, &to, data);
    } else if (last > 0) {
      last = put_unstored(from, to, space.first(static_cast<std::size_t>(last)));
    }
    if (last > 0) {
      advance_copy(from, to, last);
      done += static_cast<std::size_t>(last);
      if (is_stream(*from.file) && from.pipe == nullptr) break;
      continue;
    }
    const CopyEnd* const blocked = is_input ? &from : &to;
    if (last != -EAGAIN || !blocked->waits || (done > 0 && (is_input || to.pipe != nullptr))) break;
    const Timeout timeout = is_input ? from.file->read_patience : to.file->write_patience;
    last = co_await await_file(call, blocked->file, timeout);
    if (last != 0) break;
  }
  if (done == 0) co_return with_sigpipe(call, last);
  for (const CopyEnd* const each : {&from, &to}) {
    if (each->offset && call.write(each->offset_at, *each->offset) < 0) co_return -EFAULT;
  }
  co_return static_cast<SysResult>(done);
}

SysResult begin_copy(const Call& call, const CopyEnd& from, const CopyEnd& to, std::size_t size) {
  if (!from.is_valid_for(size) || !to.is_valid_for(size)) return -EINVAL;
  if (size == 0) return 0;
  if (!from.has_content() || !to.has_content()) return -EINVAL;
  return call.later(copy_between_files(call, from, to, size));
}

// ---- vmsplice(2) ----

SysResult splice_from_program(const Call& call, Pipe& pipe, const GuestBuffers& from) {
  std::size_t done = 0;
  for (const GuestBuffers::Range& each : from.ranges()) {
    const std::size_t size = std::min(each.size, pipe.free_pages() * Pipe::page);
    const std::span<std::byte> buffer = scratch_buffer(size);
    const std::size_t copied = from.gather(call.process, done, buffer);
    const std::size_t taken = pipe.append(buffer.first(copied), each.address);
    done += taken;
    if (taken < each.size) break;
  }
  return done == 0 ? -EFAULT : static_cast<SysResult>(done);
}

SysResult splice_to_program(const Call& call, Pipe& pipe, const GuestBuffers& into) {
  const std::span<std::byte> buffer = scratch_buffer(std::min(into.size(), pipe.unread_bytes()));
  if (pipe.peek(buffer) <= 0) return 0;
  const std::size_t copied = into.scatter(call.process, 0, buffer);
  pipe.discard(copied);
  return copied == 0 ? -EFAULT : static_cast<SysResult>(copied);
}

}  // namespace

SysResult sys_sendfile(const Call& call, Fd to, Fd from, GuestPtr<off_t> offset, std::size_t size) {
  if (offset && !call.read(offset)) return -EFAULT;
  File* const input = usable_file(call, from);
  if (input == nullptr || !is_readable(*input)) return -EBADF;
  CopyEnd source(*input, offset);
  source.read_offset(call);
  if (offset && !has_offsets(*input)) return -ESPIPE;
  if (!source.is_valid_for(size)) return -EINVAL;
  File* const output = usable_file(call, to);
  if (output == nullptr || !is_writable(*output)) return -EBADF;
  const CopyEnd target(*output, {});
  if (source.pipe != nullptr) return -EINVAL;
  if (target.pipe == nullptr && ((output->flags & O_APPEND) != 0 || !has_offsets(*input)))
    return -EINVAL;
  return begin_copy(call, source, target, size);
}

SysResult sys_splice(const Call& call, Fd from, GuestPtr<off_t> from_offset, Fd to,
                     GuestPtr<off_t> to_offset, std::size_t size, Flags<splice_flags> flags) {
  if (size == 0) return 0;
  if (flags.unknown() != 0) return -EINVAL;
  File* const input = usable_file(call, from);
  File* const output = usable_file(call, to);
  if (input == nullptr || output == nullptr) return -EBADF;
  CopyEnd source(*input, from_offset);
  CopyEnd target(*output, to_offset);
  if ((source.pipe != nullptr && from_offset) || (target.pipe != nullptr && to_offset))
    return -ESPIPE;
  if (source.read_offset(call) < 0 || target.read_offset(call) < 0) return -EFAULT;
  if (!is_readable(*input) || !is_writable(*output)) return -EBADF;
  const bool may_wait = !flags.has(SPLICE_F_NONBLOCK);
  if ((source.pipe == nullptr) == (target.pipe == nullptr))
    return copy_between_pipes(call, source, target, size, may_wait, true);
  if ((from_offset && !has_offsets(*input)) || (to_offset && !has_offsets(*output))) return -EINVAL;
  if (target.pipe == nullptr && (output->flags & O_APPEND) != 0) return -EINVAL;
  if (!may_wait) (source.pipe != nullptr ? source : target).waits = false;
  return begin_copy(call, source, target, size);
}

SysResult sys_tee(const Call& call, Fd from, Fd to, std::size_t size, Flags<splice_flags> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  if (size == 0) return 0;
  File* const input = usable_file(call, from);
  File* const output = usable_file(call, to);
  if (input == nullptr || output == nullptr || !is_readable(*input) || !is_writable(*output))
    return -EBADF;
  return copy_between_pipes(call, CopyEnd(*input, {}), CopyEnd(*output, {}), size,
                            !flags.has(SPLICE_F_NONBLOCK), false);
}

SysResult sys_vmsplice(const Call& call, Fd fd, GuestPtr<const iovec> vectors, unsigned count,
                       Flags<splice_flags> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  File* const file = usable_file(call, fd);
  if (file == nullptr) return -EBADF;
  const OrErrno<GuestBuffers> buffers = GuestBuffers::from(call, vectors, count);
  if (!buffers) return buffers.error();
  if (buffers->size() == 0) return 0;
  Pipe* const pipe = pipe_of(*file);
  if (pipe == nullptr) return -EBADF;
  const bool writes = is_writable(*file);
  const SysResult state =
      check_pipe(call, *file, writes ? pipe->check_output() : pipe->check_input(),
                 !flags.has(SPLICE_F_NONBLOCK));
  if (state != 0) return state;
  return writes ? splice_from_program(call, *pipe, *buffers)
                : splice_to_program(call, *pipe, *buffers);
}

SysResult sys_copy_file_range(const Call& call, Fd from, GuestPtr<off_t> from_offset, Fd to,
                              GuestPtr<off_t> to_offset, std::size_t size, unsigned flags) {
  File* const input = usable_file(call, from);
  File* const output = usable_file(call, to);
  if (input == nullptr || output == nullptr) return -EBADF;
  CopyEnd source(*input, from_offset);
  CopyEnd target(*output, to_offset);
  if (source.read_offset(call) < 0 || target.read_offset(call) < 0) return -EFAULT;
  if (flags != 0) return -EINVAL;
  const struct stat read = file_status(*input);
  const struct stat written = file_status(*output);
  if (S_ISDIR(read.st_mode) || S_ISDIR(written.st_mode)) return -EISDIR;
  if (!S_ISREG(read.st_mode) || !S_ISREG(written.st_mode)) return -EINVAL;
  if (!is_readable(*input) || !is_writable(*output) || (output->flags & O_APPEND) != 0)
    return -EBADF;
  if (read.st_dev != written.st_dev) return -EXDEV;
  const off_t read_at = source.position();
  const off_t write_at = target.position();
  const auto wraps = [size](off_t at) { return static_cast<std::uint64_t>(at) > SIZE_MAX - size; };
  if (wraps(read_at) || wraps(write_at)) return -EOVERFLOW;
  if (read_at < 0 || write_at < 0) return -EINVAL;
  if (write_at == INT64_MAX) return -EFBIG;
  size = std::min(size, static_cast<std::size_t>(std::max<off_t>(read.st_size - read_at, 0)));
  const auto distance = static_cast<std::size_t>(std::abs(write_at - read_at));
  if (read.st_ino == written.st_ino && distance < size) return -EINVAL;
  return begin_copy(call, source, target, size);
}

}  // namespace piccolo::posix
