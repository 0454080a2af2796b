// setpriority(2) and ioprio_set(2): stored for each thread, and reported.

#include <algorithm>
#include <cerrno>
#include <climits>
#include <vector>

#include "calls/call.hpp"
#include "calls/system/system.hpp"
#include "process/identity.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

constexpr int io_class_shift = 13;
constexpr int io_levels = 8;
enum IoClass : std::uint8_t { io_none, io_real_time, io_best_effort, io_idle };

// `which` is PRIO_PROCESS, PRIO_PGRP or PRIO_USER.
std::vector<Scheduling*> threads_of(const Call& call, int which, int who) {
  if (which == PRIO_PROCESS) {
    Thread* const thread = who == 0 ? &call.thread : call.process.table.find_thread(who).thread;
    if (thread == nullptr) return {};
    return {&thread->scheduling};
  }
  const uid_t user = who == 0 ? call.process.credentials().user.real : static_cast<uid_t>(who);
  std::vector<Scheduling*> found;
  for (const auto& [id, process] : call.process.table.processes()) {
    if (which == PRIO_PGRP && process->group != (who == 0 ? call.process.group : who)) continue;
    if (which == PRIO_USER && process->credentials().user.real != user) continue;
    for (Thread& each : process->threads()) found.push_back(&each.scheduling);
  }
  return found;
}

// IOPRIO_WHO_PROCESS and the others are one more than PRIO_PROCESS and the others.
bool is_io_target(int which) noexcept { return which > PRIO_PROCESS && which <= PRIO_USER + 1; }

}  // namespace

// The call returns 20 - nice, which is never negative.
SysResult sys_getpriority(const Call& call, Symbol<priority_targets> which, int who) {
  if (which.name().empty()) return -EINVAL;
  if (which.value == PRIO_PROCESS && call.process.table.is_implicit_init(who)) return 20;
  SysResult highest = -ESRCH;
  for (const Scheduling* const each : threads_of(call, which.value, who))
    highest = std::max<SysResult>(highest, 20 - each->nice);
  return highest;
}

// RLIMIT_NICE is 0, so no thread can lower its value.
SysResult sys_setpriority(const Call& call, Symbol<priority_targets> which, int who, int nice) {
  if (which.name().empty()) return -EINVAL;
  if (which.value == PRIO_PROCESS && call.process.table.is_implicit_init(who)) return -EPERM;
  const int wanted = std::clamp(nice, -20, 19);
  const std::vector<Scheduling*> threads = threads_of(call, which.value, who);
  SysResult result = threads.empty() ? -ESRCH : 0;
  for (Scheduling* const each : threads) {
    if (wanted < each->nice) result = -EACCES;
    each->nice = std::max(each->nice, wanted);
  }
  return result;
}

SysResult sys_ioprio_get(const Call& call, int which, int who) {
  if (!is_io_target(which)) return -EINVAL;
  const std::vector<Scheduling*> threads = threads_of(call, which - 1, who);
  if (threads.empty()) return -ESRCH;
  if (which - 1 == PRIO_PROCESS) return threads.front()->io_priority;
  int best = INT_MAX;
  for (const Scheduling* const each : threads) {
    const int by_nice = io_best_effort << io_class_shift | (each->nice + 20) / 5;
    best = std::min(best, each->io_priority == 0 ? by_nice : each->io_priority);
  }
  return best;
}

SysResult sys_ioprio_set(const Call& call, int which, int who, int priority) {
  const int io_class = priority >> io_class_shift & 7;
  const int level = priority & ((1 << io_class_shift) - 1);
  if (io_class == io_real_time) return -EPERM;
  if (io_class > io_idle || (io_class == io_none && level != 0) ||
      (io_class == io_best_effort && level >= io_levels) || !is_io_target(which)) {
    return -EINVAL;
  }
  const std::vector<Scheduling*> threads = threads_of(call, which - 1, who);
  for (Scheduling* const each : threads) each->io_priority = priority & 0xffff;
  return threads.empty() ? -ESRCH : 0;
}

}  // namespace piccolo::posix
