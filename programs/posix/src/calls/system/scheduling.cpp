// sched(7) for a user whose RLIMIT_NICE and RLIMIT_RTPRIO are 0.

#include <algorithm>
#include <bit>
#include <cerrno>
#include <span>
#include <vector>

#include "calls/call.hpp"
#include "calls/system/system.hpp"
#include "files/times.hpp"
#include "process/identity.hpp"
#include "process/process_table.hpp"
#include "process/rseq.hpp"

namespace piccolo::posix {
namespace {

constexpr std::uint32_t highest_real_time_priority = 99;
constexpr std::uint32_t first_size_of_attributes = 48;
// The flags of sched_setattr(2).
constexpr std::uint64_t flag_reset_on_fork = 0x01;
constexpr std::uint64_t flag_keep_policy = 0x08;
constexpr std::uint64_t flag_keep_parameters = 0x10;
constexpr std::uint64_t flags_of_utilisation = 0x60;
constexpr std::uint64_t all_attribute_flags = 0x7f;

bool is_real_time(int policy) noexcept { return policy == SCHED_FIFO || policy == SCHED_RR; }

OrErrno<Scheduling*> scheduling_to_change(const Call& call, pid_t tid) {
  if (tid == 0) return &call.thread.scheduling;
  Thread* const thread = call.process.table.find_thread(tid).thread;
  if (thread == nullptr) return std::unexpected(tid == 1 ? -EPERM : -ESRCH);
  return &thread->scheduling;
}

OrErrno<Scheduling> scheduling_of(const Call& call, pid_t tid) {
  const auto found = scheduling_to_change(call, tid);
  if (found) return **found;
  if (tid == 1) return Scheduling{};
  return std::unexpected(found.error());
}

SysResult change_policy(Scheduling& scheduling, const SchedulingAttributes& wanted) {
  const auto policy = static_cast<int>(wanted.policy);
  const bool resets_on_fork = (wanted.flags & flag_reset_on_fork) != 0;
  if (Policy{policy}.name().empty() || (wanted.flags & ~all_attribute_flags) != 0) return -EINVAL;
  if (wanted.priority > highest_real_time_priority ||
      is_real_time(policy) != (wanted.priority != 0))
    return -EINVAL;
  if (policy == SCHED_DEADLINE) return wanted.deadline == 0 ? -EINVAL : -EPERM;
  const bool has_nice = policy == SCHED_OTHER || policy == SCHED_BATCH;
  if (is_real_time(policy) || (has_nice && wanted.nice < scheduling.nice) ||
      (scheduling.policy == SCHED_IDLE && policy != SCHED_IDLE) ||
      (scheduling.resets_on_fork && !resets_on_fork)) {
    return -EPERM;
  }
  scheduling.resets_on_fork = resets_on_fork;
  if ((wanted.flags & flag_keep_parameters) != 0) return 0;
  scheduling.policy = policy;
  if (has_nice) scheduling.nice = wanted.nice;
  return 0;
}

// Without a policy, it stays.
SysResult set_scheduler(const Call& call, pid_t tid, std::optional<int> policy,
                        GuestPtr<const int> priority) {
  if (!priority || tid < 0) return -EINVAL;
  const auto given = call.read(priority);
  if (!given) return -EFAULT;
  const auto found = scheduling_to_change(call, tid);
  if (!found) return found.error();
  Scheduling& scheduling = **found;
  SchedulingAttributes wanted;
  wanted.policy =
      static_cast<std::uint32_t>(policy.value_or(scheduling.policy) & ~SCHED_RESET_ON_FORK);
  if (policy ? (*policy & SCHED_RESET_ON_FORK) != 0 : scheduling.resets_on_fork)
    wanted.flags = flag_reset_on_fork;
  wanted.nice = scheduling.nice;
  wanted.priority = static_cast<std::uint32_t>(*given);
  return change_policy(scheduling, wanted);
}

// The structure can be of an earlier or a later version.
OrErrno<SchedulingAttributes> read_attributes(const Call& call,
                                              GuestPtr<SchedulingAttributes> from) {
  const GuestPtr<std::uint32_t> size_at{from.address};
  const auto size = call.read(size_at);
  if (!size) return std::unexpected(-EFAULT);
  SchedulingAttributes attributes;
  if (*size == 0 || (*size >= first_size_of_attributes && *size <= page_bytes)) {
    std::vector<std::byte> bytes(std::max(*size, first_size_of_attributes));
    if (!call.process.read(bytes, from.address)) return std::unexpected(-EFAULT);
    const std::size_t known = std::min(bytes.size(), sizeof attributes);
    std::copy_n(bytes.begin(), known, std::as_writable_bytes(std::span(&attributes, 1)).begin());
    const auto is_zero = [](std::byte each) { return each == std::byte{0}; };
    if (std::ranges::all_of(std::span(bytes).subspan(known), is_zero)) return attributes;
  }
  static_cast<void>(call.write(size_at, sizeof attributes));
  return std::unexpected(-E2BIG);
}

}  // namespace

SysResult sys_sched_getscheduler(const Call& call, pid_t tid) {
  if (tid < 0) return -EINVAL;
  const auto found = scheduling_of(call, tid);
  if (!found) return found.error();
  return found->policy | (found->resets_on_fork ? SCHED_RESET_ON_FORK : 0);
}

SysResult sys_sched_setscheduler(const Call& call, pid_t tid, Policy policy,
                                 GuestPtr<const int> priority) {
  return policy.value < 0 ? -EINVAL : set_scheduler(call, tid, policy.value, priority);
}

SysResult sys_sched_getparam(const Call& call, pid_t tid, GuestPtr<int> priority) {
  if (!priority || tid < 0) return -EINVAL;
  const auto found = scheduling_of(call, tid);
  return found ? call.write(priority, 0) : found.error();
}

SysResult sys_sched_setparam(const Call& call, pid_t tid, GuestPtr<const int> priority) {
  return set_scheduler(call, tid, std::nullopt, priority);
}

SysResult sys_sched_getattr(const Call& call, pid_t tid, GuestPtr<SchedulingAttributes> attributes,
                            unsigned size, unsigned flags) {
  if (!attributes || tid < 0 || size < first_size_of_attributes || size > page_bytes || flags != 0)
    return -EINVAL;
  const auto found = scheduling_of(call, tid);
  if (!found) return found.error();
  SchedulingAttributes answer;
  answer.size = std::min<std::uint32_t>(size, sizeof answer);
  answer.policy = static_cast<std::uint32_t>(found->policy);
  answer.flags = found->resets_on_fork ? flag_reset_on_fork : 0;
  answer.nice = found->nice;
  const auto bytes = std::as_bytes(std::span(&answer, 1)).first(answer.size);
  return call.process.write(attributes.address, bytes) ? 0 : -EFAULT;
}

SysResult sys_sched_setattr(const Call& call, pid_t tid, GuestPtr<SchedulingAttributes> attributes,
                            unsigned flags) {
  if (!attributes || tid < 0 || flags != 0) return -EINVAL;
  auto wanted = read_attributes(call, attributes);
  if (!wanted) return wanted.error();
  if (static_cast<int>(wanted->policy) < 0) return -EINVAL;
  const auto found = scheduling_to_change(call, tid);
  if (!found) return found.error();
  Scheduling& scheduling = **found;
  if ((wanted->flags & flags_of_utilisation) != 0)
    return call.refuse(EOPNOTSUPP, "SCHED_FLAG_UTIL_CLAMP");
  wanted->nice = std::clamp(wanted->nice, -20, 19);
  if ((wanted->flags & flag_keep_policy) != 0) {
    wanted->policy = static_cast<std::uint32_t>(scheduling.policy);
    wanted->flags &= ~flag_reset_on_fork;
    if (scheduling.resets_on_fork) wanted->flags |= flag_reset_on_fork;
  }
  if ((wanted->flags & flag_keep_parameters) != 0) {
    wanted->nice = scheduling.nice;
    wanted->priority = 0;
  }
  return change_policy(scheduling, *wanted);
}

SysResult sys_sched_get_priority_max(const Call& /*call*/, Policy policy) {
  if (policy.name().empty()) return -EINVAL;
  return is_real_time(policy.value) ? highest_real_time_priority : 0;
}

SysResult sys_sched_get_priority_min(const Call& /*call*/, Policy policy) {
  if (policy.name().empty()) return -EINVAL;
  return is_real_time(policy.value) ? 1 : 0;
}

SysResult sys_sched_rr_get_interval(const Call& call, pid_t tid, GuestPtr<timespec> interval) {
  if (tid < 0) return -EINVAL;
  const auto found = scheduling_of(call, tid);
  return found ? call.write(interval, to_timespec(jiffy)) : found.error();
}

SysResult sys_sched_getaffinity(const Call& call, pid_t tid, unsigned size,
                                GuestPtr<std::uint64_t> mask) {
  if (size == 0 || size % sizeof(std::uint64_t) != 0) return -EINVAL;
  const auto found = scheduling_of(call, tid);
  if (!found) return found.error();
  return call.write(mask, found->affinity) < 0 ? -EFAULT : SysResult{sizeof(std::uint64_t)};
}

SysResult sys_sched_setaffinity(const Call& call, pid_t tid, unsigned size,
                                GuestPtr<const std::uint64_t> mask) {
  std::uint64_t wanted = 0;
  const auto bytes = std::as_writable_bytes(std::span(&wanted, 1));
  if (!call.process.read(bytes.first(std::min<std::size_t>(size, bytes.size())), mask.address))
    return -EFAULT;
  const auto found = scheduling_to_change(call, tid);
  if (!found) return found.error();
  if ((wanted & hardware::all_processors) == 0) return -EINVAL;
  (*found)->affinity = wanted & hardware::all_processors;
  const ThreadOfHost moved = call.process.table.find_thread(tid == 0 ? call.thread.id : tid);
  update_rseq(*moved.process, *moved.thread);
  return 0;
}

SysResult sys_getcpu(const Call& call, GuestPtr<unsigned> processor, GuestPtr<unsigned> node) {
  const auto first = static_cast<unsigned>(std::countr_zero(call.thread.scheduling.affinity));
  return call.write_if_wanted(processor, first) < 0 ? -EFAULT : call.write_if_wanted(node, 0);
}

}  // namespace piccolo::posix
