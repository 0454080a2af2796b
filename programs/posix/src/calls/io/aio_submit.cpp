// io_submit(2). As on Linux, only syncs, polls and transfers with O_DIRECT go on after the call.

#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <memory>
#include <utility>
#include <vector>

#include "calls/io/aio_ring.hpp"
#include "calls/io/buffers.hpp"
#include "calls/io/io.hpp"
#include "calls/io/open_files.hpp"
#include "calls/io/stored.hpp"
#include "calls/io/waiting.hpp"
#include "files/epoll.hpp"
#include "files/event_counter.hpp"
#include "fs/sync.hpp"

namespace piccolo::posix {
namespace {

struct AioRequest {
  explicit AioRequest(GuestPtr<iocb> at) noexcept : address(at.address) {}

  std::weak_ptr<AsyncQueue> queue;  // ends with io_destroy(2), execve(2) and the process
  std::uint64_t address;            // of `block`
  iocb block{};
  FilePtr file;
  std::shared_ptr<EventCounter> notified;  // or null
  GuestBuffers buffers;

  bool is(std::uint16_t one, std::uint16_t other) const noexcept {
    return block.aio_lio_opcode == one || block.aio_lio_opcode == other;
  }
  bool is_read() const noexcept { return is(IOCB_CMD_PREAD, IOCB_CMD_PREADV); }
  bool is_write() const noexcept { return is(IOCB_CMD_PWRITE, IOCB_CMD_PWRITEV); }
  bool is_sync() const noexcept { return is(IOCB_CMD_FSYNC, IOCB_CMD_FDSYNC); }
  std::uint64_t offset() const noexcept { return static_cast<std::uint64_t>(block.aio_offset); }
  Flags<transfer_flags> flags() const noexcept { return {block.aio_rw_flags}; }

  void complete(SysResult result) const {
    const std::shared_ptr<AsyncQueue> open = queue.lock();
    if (open == nullptr) return;
    add_aio_event(*open, {block.aio_data, address, result, 0});
    if (notified != nullptr) notified->signal();
  }
};

SysResult check_aio_transfer(const Call& call, AioRequest& request) {
  const iocb& block = request.block;
  const File& file = *request.file;
  if (request.flags().unknown() != 0) return -EOPNOTSUPP;
  if (request.is_read() ? !is_readable(file) : !is_writable(file)) return -EBADF;
  if (file_type(file) == S_IFDIR) return -EINVAL;
  OrErrno<GuestBuffers> buffers = request.is(IOCB_CMD_PREADV, IOCB_CMD_PWRITEV)
                                      ? GuestBuffers::from(call, {block.aio_buf}, block.aio_nbytes)
                                      : GuestBuffers::one(block.aio_buf, block.aio_nbytes);
  if (!buffers) return buffers.error();
  request.buffers = std::move(*buffers);
  return request.offset() > INT64_MAX - request.buffers.size() ? -EINVAL : 0;
}

// 0, or the error of io_submit(2).
SysResult read_aio_request(const Call& call, AioRequest& request) {
  const DescriptorTable& files = call.process.files;
  const std::optional<iocb> found = call.read(GuestPtr<iocb>{request.address});
  if (!found) return -EFAULT;
  const iocb& block = request.block = *found;
  if (block.aio_reserved2 != 0 || block.aio_nbytes > INT64_MAX) return -EINVAL;
  const auto descriptor = static_cast<int>(block.aio_fildes);
  if (files.find(descriptor) == nullptr || (files.find(descriptor)->flags & O_PATH) != 0)
    return -EBADF;
  request.file = files.share(descriptor);
  if ((block.aio_flags & IOCB_FLAG_RESFD) != 0) {
    const auto counter = static_cast<int>(block.aio_resfd);
    if (files.find(counter) == nullptr) return -EBADF;
    request.notified = std::dynamic_pointer_cast<EventCounter>(files.share(counter));
    if (request.notified == nullptr) return -EINVAL;
  }
  if (call.write(GuestPtr<std::uint32_t>{request.address + offsetof(iocb, aio_key)}, 0) < 0)
    return -EFAULT;
  if (request.is_read() || request.is_write()) return check_aio_transfer(call, request);
  if (block.aio_offset != 0 || block.aio_nbytes != 0 || block.aio_rw_flags != 0) return -EINVAL;
  if (block.aio_lio_opcode == IOCB_CMD_POLL) return block.aio_buf > UINT16_MAX ? -EINVAL : 0;
  const bool can_sync = file_type(*request.file) == S_IFREG || file_type(*request.file) == S_IFDIR;
  return request.is_sync() && block.aio_buf == 0 && can_sync ? 0 : -EINVAL;
}

// ---- after the call ----

Task<void> sync_in_background(Env* env, AioRequest request) {
  const bool is_data_only = request.block.aio_lio_opcode == IOCB_CMD_FDSYNC;
  const SysResult result = co_await sync_file(*env, request.file, is_data_only);
  request.complete(result);
}

Task<void> read_in_background(Env* env, AioRequest request, std::size_t size) {
  std::vector<std::byte> buffer(size);
  SysResult got = co_await request.file->load(*env, buffer, request.offset());
  const std::shared_ptr<AsyncQueue> queue = request.queue.lock();
  if (got > 0 && queue != nullptr) {
    buffer.resize(static_cast<std::size_t>(got));
    if (request.buffers.scatter(queue->process, 0, buffer) < buffer.size()) got = -EFAULT;
  }
  request.complete(got);
}

Task<void> write_in_background(Env* env, AioRequest request, std::vector<std::byte> data,
                               std::uint64_t size_limit) {
  const int flags = request.flags().value & (RWF_APPEND | RWF_DSYNC | RWF_SYNC);
  const StoreOptions options{request.offset(), flags, size_limit};
  const SysResult written = co_await request.file->store(*env, data, options);
  request.complete(written);
}

int aio_events(const AioRequest& request) {
  const int wanted = static_cast<int>(request.block.aio_buf) | POLLERR | POLLHUP;
  return with_both_names(request.file->ready()) & wanted;
}

// False if the poll is over.
bool continue_aio_poll(const AioRequest& request, Waiter& waiter) {
  const std::shared_ptr<AsyncQueue> queue = request.queue.lock();
  if (queue == nullptr) return false;
  const auto listed = queue->polls.find(request.address);
  const int events = listed == queue->polls.end() ? 0 : aio_events(request);
  if (listed != queue->polls.end() && events == 0) {
    waiter.wait_for(queue->watchers);
    waiter.wait_for(request.file->watchers);
    return true;
  }
  if (events != 0) queue->polls.erase(listed);
  request.complete(events);
  return false;
}

Task<void> poll_in_background(Env* env, AioRequest request) {
  Waiter waiter(env->clock);
  while (continue_aio_poll(request, waiter)) {
    const Result<void> woken = co_await waiter.park();
    waiter.end_wait();
    if (!woken) co_return;
  }
}

void begin_aio_poll(Process& process, AsyncQueue& queue, AioRequest request) {
  if (const int events = aio_events(request); events != 0) return request.complete(events);
  queue.polls.insert(request.address);
  process.background().spawn(poll_in_background(&process.env, std::move(request)));
}

void begin_direct_io(Process& process, AioRequest request) {
  const std::size_t size = request.buffers.size();
  const int protection = request.is_read() ? PROT_WRITE : PROT_READ;
  if (!suits_direct_io(*request.file, request.buffers)) return request.complete(-EINVAL);
  if (request.buffers.accessible(process, protection, size) < size)
    return request.complete(-EFAULT);
  if (request.is_read()) {
    process.background().spawn(read_in_background(&process.env, std::move(request), size));
    return;
  }
  std::vector<std::byte> data(size);
  request.buffers.gather(process, 0, data);
  process.background().spawn(write_in_background(&process.env, std::move(request), std::move(data),
                                                 file_size_limit(process)));
}

// ---- within the call ----

SysResult try_aio_transfer(const Call& call, const AioRequest& request) {
  File& file = *request.file;
  const std::span<std::byte> data = scratch_buffer(std::min(request.buffers.size(), transfer_step));
  if (request.is_write()) {
    if (request.buffers.gather(call.process, 0, data) < data.size()) return -EFAULT;
    const SysResult put =
        has_offsets(file) ? file.write_at(request.offset(), data) : file.write(data);
    if (put == -EPIPE) call.process.send_signal(SIGPIPE, call.thread.id);
    return put;
  }
  const SysResult got = has_offsets(file) ? file.read_at(request.offset(), data) : file.read(data);
  if (got <= 0) return got;
  const auto found = data.first(static_cast<std::size_t>(got));
  return request.buffers.scatter(call.process, 0, found) < found.size() ? -EFAULT : got;
}

Task<SysResult> transfer_for_aio(Call call, const AioRequest* request) {
  File* const file = request->file.get();
  if (request->buffers.size() == 0) co_return 0;
  if (file->is_stored() && request->is_read())
    co_return co_await read_stored(call, file, request->buffers, request->offset());
  if (file->is_stored()) {
    const int flags = request->flags().value;
    co_return co_await write_stored(call, file, request->buffers, request->offset(), flags);
  }
  while (true) {
    const SysResult result = try_aio_transfer(call, *request);
    if (result != -EAGAIN || !is_blocking(*file) || request->flags().has(RWF_NOWAIT))
      co_return result;
    const SysResult waited = co_await await_file(call, file, std::nullopt);
    if (waited != 0) co_return -EINTR;
  }
}

// True if the request is left for `transfer_for_aio`.
OrErrno<bool> begin_aio_request(const Call& call, Address context, AioRequest& request) {
  const std::shared_ptr<AsyncQueue> queue = find_aio_queue(call, context);
  if (queue == nullptr) return std::unexpected(-EINVAL);
  if (const SysResult error = read_aio_request(call, request); error < 0)
    return std::unexpected(error);
  if (!has_aio_slot(call, *queue)) return std::unexpected(-EAGAIN);
  request.queue = queue;
  ++queue->in_progress;
  Process& process = call.process;
  if (request.is_sync()) {
    process.background().spawn(sync_in_background(&process.env, std::move(request)));
  } else if (request.block.aio_lio_opcode == IOCB_CMD_POLL) {
    begin_aio_poll(process, *queue, std::move(request));
  } else if (request.file->is_stored() && (request.file->flags & O_DIRECT) != 0 &&
             request.buffers.size() > 0) {
    begin_direct_io(process, std::move(request));
  } else {
    return true;
  }
  return false;
}

Task<SysResult> submit_aio_requests(Call call, Address context, long count,
                                    GuestPtr<const GuestPtr<iocb>> requests) {
  for (long done = 0; done < count; ++done) {
    const auto pointer = call.read(requests + static_cast<std::size_t>(done));
    if (!pointer) co_return done > 0 ? done : -EFAULT;
    AioRequest request(*pointer);
    const OrErrno<bool> is_left = begin_aio_request(call, context, request);
    if (!is_left) co_return done > 0 ? done : is_left.error();
    if (!*is_left) continue;
    const SysResult result = co_await transfer_for_aio(call, &request);
    request.complete(result);
  }
  co_return count;
}

}  // namespace

SysResult sys_io_submit(const Call& call, Address context, long count,
                        GuestPtr<const GuestPtr<iocb>> requests) {
  if (count < 0 || find_aio_queue(call, context) == nullptr) return -EINVAL;
  return call.later(submit_aio_requests(call, context, count, requests));
}

}  // namespace piccolo::posix
