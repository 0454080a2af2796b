// getrlimit(2). The calls that use a resource enforce its limit.

#include <cerrno>

#include "calls/call.hpp"
#include "calls/system/system.hpp"
#include "process/identity.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

SysResult change_limit(Process& process, int resource, const rlimit& wanted) {
  rlimit& limit = process.identity.limits[static_cast<std::size_t>(resource)];
  if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
  if (wanted.rlim_max > limit.rlim_max) return -EPERM;
  limit = wanted;
  if (resource == RLIMIT_NOFILE) process.files.most = static_cast<int>(wanted.rlim_cur);
  if (resource == RLIMIT_CPU) process.timers.limit_cpu(wanted);
  return 0;
}

}  // namespace

SysResult sys_getrlimit(const Call& call, Resource resource, GuestPtr<rlimit> limit) {
  const SysResult result = sys_prlimit64(call, 0, resource, {}, limit);
  return result == 0 && !limit ? -EFAULT : result;
}

SysResult sys_setrlimit(const Call& call, Resource resource, GuestPtr<const rlimit> limit) {
  return limit ? sys_prlimit64(call, 0, resource, limit, {}) : -EFAULT;
}

SysResult sys_prlimit64(const Call& call, pid_t pid, Resource resource,
                        GuestPtr<const rlimit> limit, GuestPtr<rlimit> old_limit) {
  const auto wanted = limit ? call.read(limit) : std::nullopt;
  if (limit && !wanted) return -EFAULT;
  if (wanted || pid != 0) call.process.can_be_prepared = false;
  if (call.process.table.is_implicit_init(pid)) return -EPERM;
  Process* const target = pid == 0 ? &call.process : call.process.table.find_thread(pid).process;
  if (target == nullptr) return -ESRCH;
  if (resource.value < 0 || resource.value >= RLIM_NLIMITS) return -EINVAL;
  const rlimit before = target->identity.limits[static_cast<std::size_t>(resource.value)];
  const SysResult changed = wanted ? change_limit(*target, resource.value, *wanted) : 0;
  return changed < 0 ? changed : call.write_if_wanted(old_limit, before);
}

}  // namespace piccolo::posix
