#include "calls/io/locks.hpp"

#include <algorithm>
#include <cerrno>
#include <memory>

#include "calls/io/io.hpp"
#include "calls/io/open_files.hpp"
#include "files/file_locks.hpp"
#include "fs/mounts.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {
namespace {

OrErrno<Lock> lock_described_by(File& file, const struct flock& wanted) {
  constexpr off_t most = Lock::end_of_any_file;
  if (wanted.l_whence < SEEK_SET || wanted.l_whence > SEEK_END) return std::unexpected(-EINVAL);
  off_t base = 0;
  if (wanted.l_whence == SEEK_CUR) base = std::max<off_t>(file.seek(0, SEEK_CUR), 0);
  if (wanted.l_whence == SEEK_END) base = file_status(file).st_size;
  if (wanted.l_start > most - base) return std::unexpected(-EOVERFLOW);
  Lock lock;
  lock.first = base + wanted.l_start;
  if (lock.first < 0) return std::unexpected(-EINVAL);
  if (wanted.l_len > 0) {
    if (wanted.l_len - 1 > most - lock.first) return std::unexpected(-EOVERFLOW);
    lock.last = lock.first + (wanted.l_len - 1);
  } else if (wanted.l_len < 0) {
    if (lock.first + wanted.l_len < 0) return std::unexpected(-EINVAL);
    lock.last = lock.first - 1;
    lock.first += wanted.l_len;
  }
  if (wanted.l_type != F_RDLCK && wanted.l_type != F_WRLCK && wanted.l_type != F_UNLCK)
    return std::unexpected(-EINVAL);
  lock.is_exclusive = wanted.l_type == F_WRLCK;
  return lock;
}

struct flock describe_conflict(const std::optional<FileLocks::Conflict>& conflict,
                               struct flock asked) {
  asked.l_type = F_UNLCK;
  if (!conflict) return asked;
  const Lock& lock = conflict->lock;
  asked.l_type = lock.is_exclusive ? F_WRLCK : F_RDLCK;
  asked.l_whence = SEEK_SET;
  asked.l_start = lock.first;
  asked.l_len = lock.last == Lock::end_of_any_file ? 0 : lock.last - lock.first + 1;
  asked.l_pid = lock.process;
  return asked;
}

std::shared_ptr<FileLocks> locks_for(const Call& call, const LockTarget& target) {
  const Store* const shared = call.process.file_system.mounts().shared_store(target.device);
  return shared != nullptr ? shared->shared_locks : host_state<FileLocks>(call.process.env);
}

SysResult acquire_lock(const Call& call, std::shared_ptr<LockOwner>& owner,
                       const LockTarget& target, const Lock& lock, bool waits) {
  const auto locks = locks_for(call, target);
  if (owner == nullptr) owner = std::make_shared<LockOwner>();
  if (!locks->conflict(owner.get(), target, lock)) {
    owner->lock(locks, target, lock);
    return 0;
  }
  if (!waits) return -EAGAIN;
  if (!locks->begin_wait(call.thread, owner.get(), target, lock)) return -EDEADLK;
  call.thread.wait_for(locks->released);
  return call_waits;
}

}  // namespace

SysResult control_record_lock(const Call& call, Fd fd, File& file, int command,
                              GuestPtr<struct flock> argument) {
  const bool is_of_file =
      command == F_OFD_GETLK || command == F_OFD_SETLK || command == F_OFD_SETLKW;
  const bool is_test = command == F_GETLK || command == F_OFD_GETLK;
  const std::optional<struct flock> wanted = call.read(argument);
  if (!wanted) return -EFAULT;
  if (is_test && wanted->l_type != F_RDLCK && wanted->l_type != F_WRLCK) return -EINVAL;
  OrErrno<Lock> lock = lock_described_by(file, *wanted);
  if (!lock) return lock.error();
  if (!is_test && ((wanted->l_type == F_RDLCK && !is_readable(file)) ||
                   (wanted->l_type == F_WRLCK && !is_writable(file)))) {
    return -EBADF;
  }
  if (is_of_file && wanted->l_pid != 0) return -EINVAL;
  if (!is_of_file) lock->process = call.process.id;

  std::shared_ptr<LockOwner>& owner = is_of_file ? file.locks : call.process.files.record_locks;
  const LockTarget target = LockTarget::of(file, LockKind::record);
  if (is_test) {
    const auto locks = locks_for(call, target);
    return call.write(argument,
                      describe_conflict(locks->conflict(owner.get(), target, *lock), *wanted));
  }
  if (wanted->l_type == F_UNLCK) {
    if (owner != nullptr) owner->unlock(target, *lock);
    return 0;
  }
  const SysResult result =
      acquire_lock(call, owner, target, *lock, command == F_SETLKW || command == F_OFD_SETLKW);
  if (result != 0 || is_of_file || call.process.files.find(fd.number) == &file) return result;
  owner->unlock(target, *lock);  // another thread has closed the descriptor during the wait
  return -EBADF;
}

SysResult sys_flock(const Call& call, Fd fd, Flags<flock_operations> operation) {
  const int type = operation.value & ~LOCK_NB;
  if (type != LOCK_SH && type != LOCK_EX && type != LOCK_UN) return -EINVAL;
  File* const file = usable_file(call, fd);
  if (file == nullptr || (type != LOCK_UN && !is_readable(*file) && !is_writable(*file)))
    return -EBADF;
  const LockTarget target = LockTarget::of(*file, LockKind::flock);
  Lock lock;
  lock.is_exclusive = type == LOCK_EX;
  if (file->locks != nullptr) {
    const auto locks = locks_for(call, target);
    if (type != LOCK_UN && locks->holds(file->locks.get(), target, lock.is_exclusive)) return 0;
    file->locks->unlock(target);  // a conversion is not atomic
  }
  return type == LOCK_UN ? 0
                         : acquire_lock(call, file->locks, target, lock, !operation.has(LOCK_NB));
}

}  // namespace piccolo::posix
