// The contexts of Linux AIO, and their completed requests. aio_submit.cpp carries requests out.

#include "calls/io/aio_ring.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <cerrno>

#include "calls/io/io.hpp"
#include "calls/io/waiting.hpp"

namespace piccolo::posix {
namespace {

// struct aio_ring of the kernel. The slots follow it.
struct RingHeader {
  std::uint32_t id = 0;
  std::uint32_t slots = 0;
  std::uint32_t head = 0;
  std::uint32_t tail = 0;
  std::uint32_t magic = 0xa10a10a1;
  std::uint32_t compatible_features = 1;
  std::uint32_t incompatible_features = 0;
  std::uint32_t length = 32;
};

std::uint64_t slot_address(std::uint64_t ring, std::uint32_t slot) noexcept {
  return ring + sizeof(RingHeader) + slot * sizeof(io_event);
}

GuestPtr<std::uint32_t> head_pointer(const AsyncQueue& queue) noexcept {
  return {queue.ring + offsetof(RingHeader, head)};
}

std::uint32_t ring_head(const Call& call, const AsyncQueue& queue) {
  return call.read(head_pointer(queue)).value_or(queue.tail) % queue.slots;
}

std::uint32_t completed_count(const Call& call, const AsyncQueue& queue) {
  return (queue.tail + queue.slots - ring_head(call, queue)) % queue.slots;
}

SysResult take_aio_events(const Call& call, const AsyncQueue& queue, long most,
                          GuestPtr<io_event> events) {
  std::uint32_t head = ring_head(call, queue);
  std::size_t taken = 0;
  for (; static_cast<long>(taken) < most && head != queue.tail; ++taken) {
    const auto event = call.read(GuestPtr<io_event>{slot_address(queue.ring, head)});
    if (!event || call.write(events + taken, *event) < 0) return -EFAULT;
    head = (head + 1) % queue.slots;
  }
  call.write(head_pointer(queue), head);
  return static_cast<SysResult>(taken);
}

}  // namespace

std::shared_ptr<AsyncQueue> find_aio_queue(const Call& call, Address context) {
  const auto found = call.process.async_queues.find(context.value);
  return found == call.process.async_queues.end() ? nullptr : found->second;
}

bool has_aio_slot(const Call& call, const AsyncQueue& queue) {
  return queue.in_progress + completed_count(call, queue) < queue.slots - 1;
}

void add_aio_event(AsyncQueue& queue, const io_event& event) {
  --queue.in_progress;
  // The program may have unmapped the ring.
  queue.process.write(slot_address(queue.ring, queue.tail), std::as_bytes(std::span(&event, 1)));
  queue.tail = (queue.tail + 1) % queue.slots;
  queue.process.write(queue.ring + offsetof(RingHeader, tail),
                      std::as_bytes(std::span(&queue.tail, 1)));
  queue.watchers.notify();
}

SysResult sys_io_setup(const Call& call, unsigned events, GuestPtr<aio_context_t> context) {
  constexpr unsigned most_events = 65'536;  // fs.aio-max-nr
  const std::optional<aio_context_t> old = call.read(context);
  if (!old) return -EFAULT;
  const unsigned doubled = 2 * std::max(events, 16U);
  if (*old != 0 || events == 0 || doubled > 0x1000'0000 / sizeof(io_event)) return -EINVAL;
  if (events > most_events) return -EAGAIN;
  const std::uint64_t bytes = (slot_address(0, doubled + 2) / page_bytes + 1) * page_bytes;
  AddressSpace& memory = *call.process.memory;
  const std::uint64_t ring = memory.find_room(bytes, AddressSpace::Room::anywhere);
  if (ring == 0 || memory.map({ring, ring + bytes}, {.protection = PROT_READ | PROT_WRITE}) < 0)
    return -ENOMEM;
  RingHeader header;
  header.slots = static_cast<std::uint32_t>((bytes - sizeof header) / sizeof(io_event));
  call.write(GuestPtr<RingHeader>{ring}, header);
  if (call.write(context, ring) < 0) {
    memory.unmap({ring, ring + bytes});
    return -EFAULT;
  }
  call.process.async_queues[ring] = std::make_shared<AsyncQueue>(call.process, ring, header.slots);
  return 0;
}

SysResult sys_io_destroy(const Call& call, Address context) {
  const std::shared_ptr<AsyncQueue> queue = find_aio_queue(call, context);
  if (queue == nullptr) return -EINVAL;
  if (!queue->polls.empty()) {
    queue->polls.clear();
    queue->watchers.notify();
  }
  if (queue->in_progress > 0) {
    call.thread.wait_for(queue->watchers);
    return call_waits;
  }
  call.process.memory->unmap({queue->ring, slot_address(queue->ring, queue->slots)});
  call.process.async_queues.erase(context.value);
  return 0;
}

SysResult sys_io_cancel(const Call& call, Address context, GuestPtr<const iocb> request,
                        Address /*unused*/) {
  const std::optional<iocb> block = call.read(request);
  if (!block) return -EFAULT;
  const std::shared_ptr<AsyncQueue> queue = find_aio_queue(call, context);
  // Only polls can be cancelled.
  if (block->aio_key != 0 || queue == nullptr || queue->polls.erase(request.address) == 0)
    return -EINVAL;
  queue->watchers.notify();
  return -EINPROGRESS;
}

SysResult sys_io_getevents(const Call& call, Address context, long least, long most,
                           GuestPtr<io_event> events, GuestPtr<const timespec> timeout) {
  const OrErrno<Timeout> time = read_timeout(call, timeout);
  if (!time && time.error() == -EFAULT) return -EFAULT;
  const std::shared_ptr<AsyncQueue> queue = find_aio_queue(call, context);
  if (queue == nullptr || least < 0 || least > most) return -EINVAL;
  const std::uint32_t completed = completed_count(call, *queue);
  if (completed < least && (completed == 0 || !has_signal(call)) &&
      call.thread.wait_at_most(time.value_or(Duration(0)))) {
    call.thread.wait_for(queue->watchers);
    return call_waits;
  }
  return take_aio_events(call, *queue, most, events);
}

SysResult sys_io_pgetevents(const Call& call, Address context, long least, long most,
                            GuestPtr<io_event> events, GuestPtr<const timespec> timeout,
                            GuestPtr<const SignalMaskArgument> mask) {
  const SysResult masked = use_signal_mask(call, mask);
  return masked < 0 ? masked : sys_io_getevents(call, context, least, most, events, timeout);
}

}  // namespace piccolo::posix
