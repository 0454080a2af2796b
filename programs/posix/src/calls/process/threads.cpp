#include "calls/process/threads.hpp"

#include <array>
#include <cerrno>

#include "process/rseq.hpp"
#include "scheduler/time_slice.hpp"

namespace piccolo::posix {
namespace {

SysResult unregister_rseq(const Call& call, Address area, std::uint32_t size,
                          std::uint32_t signature) {
  RegisteredMemory& registered = call.thread.registered;
  if (registered.rseq == 0 || registered.rseq != area.value || size != sizeof(RseqArea))
    return -EINVAL;
  if (registered.rseq_signature != signature) return -EPERM;
  constexpr std::array<std::uint32_t, 2> no_processor{0, UINT32_MAX};
  if (!call.process.write_value(area.value, no_processor)) return -EFAULT;
  registered.rseq = 0;
  return 0;
}

}  // namespace

SysResult sys_set_tid_address(const Call& call, Address tid) {
  call.thread.clear_at_end = tid.value;
  return call.thread.id;
}

SysResult sys_set_robust_list(const Call& call, Address head, std::size_t size) {
  if (size != sizeof(robust_list_head)) return -EINVAL;
  call.thread.registered.robust_list = head.value;
  return 0;
}

SysResult sys_get_robust_list(const Call& call, int tid, GuestPtr<std::uint64_t> head,
                              GuestPtr<std::size_t> size) {
  if (call.process.table.is_implicit_init(tid)) return -EPERM;
  const Thread* const thread = tid == 0 ? &call.thread : call.process.table.find_thread(tid).thread;
  if (thread == nullptr) return -ESRCH;
  if (call.write(size, sizeof(robust_list_head)) < 0) return -EFAULT;
  return call.write(head, thread->registered.robust_list);
}

SysResult sys_rseq(const Call& call, Address area, std::uint32_t size, int flags,
                   std::uint32_t signature) {
  constexpr int unregister = 1;
  if (flags == unregister) return unregister_rseq(call, area, size, signature);
  if (flags != 0 || size != sizeof(RseqArea) || area.value % sizeof(RseqArea) != 0) return -EINVAL;
  RegisteredMemory& registered = call.thread.registered;
  if (registered.rseq != 0) {
    if (registered.rseq != area.value) return -EINVAL;
    return registered.rseq_signature == signature ? -EBUSY : -EPERM;
  }
  registered.rseq = area.value;
  registered.rseq_signature = signature;
  if (area.value != 0 && update_rseq(call.process, call.thread)) return 0;
  registered.rseq = 0;
  return -EFAULT;
}

// The thread only loses its processor, so no signal interrupts it.
SysResult sys_sched_yield(const Call& call) {
  Thread& thread = call.thread;
  thread.cpu.pauses_left = pauses_before_yield;
  thread.interruption = Interruption::none;
  return thread.wait_at_most(thread.time_slice->time_of_yield()) ? call_waits : 0;
}

}  // namespace piccolo::posix
