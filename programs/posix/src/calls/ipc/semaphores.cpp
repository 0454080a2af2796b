// semget(2), semop(2) and semctl(2).

#include <algorithm>
#include <cerrno>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "calls/call.hpp"
#include "calls/ipc/ipc.hpp"
#include "calls/ipc/ipc_namespace.hpp"
#include "calls/ipc/semaphore_set.hpp"
#include "files/times.hpp"

namespace piccolo::posix {
namespace {

using SemaphoreSets = IpcTable<SemaphoreSet>;

constexpr int most_in_set = 32'000;
constexpr unsigned most_operations = 500;

// Ends with its process, however that ends.
class SemaphoreUndo {
 public:
  SemaphoreUndo(std::shared_ptr<SemaphoreSets> sets, int pid) noexcept
      : sets_(std::move(sets)), pid_(pid) {}
  ~SemaphoreUndo() {
    for (auto& [id, set] : sets_->objects) set.undo(pid_);
  }
  SemaphoreUndo(const SemaphoreUndo&) = delete;
  SemaphoreUndo& operator=(const SemaphoreUndo&) = delete;

 private:
  std::shared_ptr<SemaphoreSets> sets_;
  int pid_;
};

SysResult submit_request(const Call& call, int id, std::vector<sembuf> operations) {
  const auto sets = IpcNamespace::state<SemaphoreSets>(call.process.env);
  SemaphoreSet* const set = sets->find(id);
  if (set == nullptr) return -EINVAL;
  bool changes = false;
  for (const sembuf& each : operations) {
    if (each.sem_num >= set->semaphores.size()) return -EFBIG;
    changes = changes || each.sem_op != 0;
    if ((each.sem_flg & SEM_UNDO) != 0 && call.process.semaphore_undo == nullptr)
      call.process.semaphore_undo = std::make_shared<SemaphoreUndo>(sets, call.process.id);
  }
  if (!set->allows(call, changes ? S_IWUSR : S_IRUSR)) return -EACCES;
  const auto request = std::make_shared<SemaphoreRequest>();
  request->operations = std::move(operations);
  request->pid = call.process.id;
  set->submit(request);
  call.thread.wait_state = request;
  return 0;
}

SysResult describe_semaphores(const Call& call, const SemaphoreSets& sets, bool usage, Address to) {
  seminfo limits{};
  limits.semmni = SemaphoreSets::most;
  limits.semmsl = most_in_set;
  limits.semmap = limits.semmns = limits.semmnu = SemaphoreSets::most * most_in_set;
  limits.semopm = limits.semume = most_operations;
  limits.semvmx = SemaphoreSet::highest_value;
  limits.semusz = usage ? static_cast<int>(sets.objects.size()) : 20;
  limits.semaem = usage ? 0 : SemaphoreSet::highest_value;
  for (const auto& [id, set] : sets.objects)
    limits.semaem += usage ? static_cast<int>(set.semaphores.size()) : 0;
  return call.write(GuestPtr<seminfo>{to.value}, limits) < 0 ? -EFAULT : sets.highest_index();
}

SysResult describe_set(const Call& call, const SemaphoreSet& set, int command, Address to) {
  if (command != SEM_STAT_ANY && !set.allows(call, S_IRUSR)) return -EACCES;
  semid_ds about{};
  about.sem_perm = set.permissions;
  about.sem_otime = set.operated_at;
  about.sem_ctime = set.changed_at;
  about.sem_nsems = set.semaphores.size();
  if (call.write(GuestPtr<semid_ds>{to.value}, about) < 0) return -EFAULT;
  return command == IPC_STAT ? 0 : set.id;
}

SysResult get_values(const Call& call, const SemaphoreSet& set, int number, int command,
                     Address to) {
  if (!set.allows(call, S_IRUSR)) return -EACCES;
  if (command == GETALL) {
    std::vector<std::uint16_t> values;
    values.reserve(set.semaphores.size());
    for (const auto& each : set.semaphores)
      values.push_back(static_cast<std::uint16_t>(each.value));
    return call.process.write(to.value, std::as_bytes(std::span(values))) ? 0 : -EFAULT;
  }
  const auto index = static_cast<std::size_t>(number);
  if (index >= set.semaphores.size()) return -EINVAL;
  if (command == GETVAL) return set.semaphores[index].value;
  if (command == GETPID) return set.semaphores[index].last_pid;
  return set.waiters(index, command == GETZCNT);
}

SysResult set_values(const Call& call, SemaphoreSet& set, int number, int command,
                     Address argument) {
  const auto first = command == SETVAL ? static_cast<std::size_t>(number) : 0;
  if (first >= set.semaphores.size()) return -EINVAL;
  if (!set.allows(call, S_IWUSR)) return -EACCES;
  std::vector<std::uint16_t> values{static_cast<std::uint16_t>(argument.value)};
  if (command == SETALL) {
    values.resize(set.semaphores.size());
    if (!call.process.read(std::as_writable_bytes(std::span(values)), argument.value))
      return -EFAULT;
    if (std::ranges::max(values) > SemaphoreSet::highest_value) return -ERANGE;
  }
  for (std::size_t i = 0; i < values.size(); ++i) set.set(first + i, values[i], call.process.id);
  set.changed_at = ipc_time(call.process);
  set.serve();
  return 0;
}

}  // namespace

SysResult sys_semget(const Call& call, key_t key, int count, Flags<ipc_get_flags> flags) {
  if (count < 0 || count > most_in_set) return -EINVAL;
  const auto sets = IpcNamespace::state<SemaphoreSets>(call.process.env);
  const auto found = sets->find_by_key(call, key, flags.value);
  if (!found) return found.error();
  const auto size = static_cast<std::size_t>(count);
  if (*found != nullptr) return size > (*found)->semaphores.size() ? -EINVAL : (*found)->id;
  if (count == 0) return -EINVAL;
  SemaphoreSet* const set = sets->create(call.process, key, flags.value);
  if (set == nullptr) return -ENOSPC;
  set->semaphores.resize(size);
  return set->id;
}

SysResult sys_semop(const Call& call, int id, GuestPtr<const sembuf> operations, unsigned count) {
  return sys_semtimedop(call, id, operations, count, {});
}

SysResult sys_semtimedop(const Call& call, int id, GuestPtr<const sembuf> operations,
                         unsigned count, GuestPtr<const timespec> timeout) {
  Thread& thread = call.thread;
  if (!thread.is_repeated) {
    const auto given = timeout ? call.read(timeout) : timespec{};
    if (!given) return -EFAULT;
    if (count > most_operations) return -E2BIG;
    std::vector<sembuf> list(count);
    if (!call.process.read(std::as_writable_bytes(std::span(list)), operations.address))
      return -EFAULT;
    const auto time = to_duration(*given);
    if (count == 0 || !time) return -EINVAL;
    if (const SysResult error = submit_request(call, id, std::move(list)); error < 0) return error;
    if (timeout) thread.deadline_after(*time);
  }
  const auto request = std::static_pointer_cast<SemaphoreRequest>(std::move(thread.wait_state));
  thread.wait_state.reset();
  if (request->result == 0) {
    SemaphoreSet* const set = IpcNamespace::state<SemaphoreSets>(call.process.env)->find(id);
    if (set != nullptr) set->operated_at = ipc_time(call.process);
  }
  if (request->result) return *request->result;
  if (timeout && !thread.wait_at_most(Duration(0))) return -EAGAIN;
  // Even a stop ends this call, and the request must end with it.
  if (call.process.is_interrupted(thread)) return -EINTR;
  thread.wait_state = request;
  thread.wait_for(request->done);
  return call_waits;
}

SysResult sys_semctl(const Call& call, int id, int number, Symbol<semctl_commands> command,
                     Address argument) {
  if (id < 0 || command.name().empty()) return -EINVAL;
  const auto sets = IpcNamespace::state<SemaphoreSets>(call.process.env);
  if (command.value == IPC_INFO || command.value == SEM_INFO)
    return describe_semaphores(call, *sets, command.value == SEM_INFO, argument);
  if (command.value == SETVAL &&
      static_cast<unsigned>(argument.value) > SemaphoreSet::highest_value)
    return -ERANGE;
  SemaphoreSet* const set = sets->find(id);
  if (set == nullptr) return -EINVAL;
  const bool controls = command.value == IPC_RMID || command.value == IPC_SET;
  if (controls && !owns_ipc(call.process.credentials(), set->permissions)) return -EPERM;
  switch (command.value) {
    case IPC_RMID:
      set->fail_waiters();
      sets->objects.erase(id);
      return 0;
    case IPC_SET: {
      const auto wanted = call.read(GuestPtr<const semid_ds>{argument.value});
      if (!wanted) return -EFAULT;
      set->changed_at = ipc_time(call.process);
      return set->set_permissions(wanted->sem_perm);
    }
    case IPC_STAT:
    case SEM_STAT:
    case SEM_STAT_ANY:
      return describe_set(call, *set, command.value, argument);
    case SETVAL:
    case SETALL:
      return set_values(call, *set, number, command.value, argument);
    default:
      return get_values(call, *set, number, command.value, argument);
  }
}

}  // namespace piccolo::posix
