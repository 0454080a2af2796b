// Closing and duplicating descriptors, and the files that need no path.

#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include "calls/call.hpp"
#include "calls/io/io.hpp"
#include "calls/sockets/linger.hpp"
#include "files/event_counter.hpp"
#include "files/pipe.hpp"
#include "files/times.hpp"
#include "fs/inode.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {
namespace {

struct PipeNumbers {
  ino_t last = 20'000;
};

Pipe::Describe describe_new_pipe(Env& env) {
  const ino_t number = ++host_state<PipeNumbers>(env)->last;
  const timespec created = to_timespec(env.clock.wall_now().time_since_epoch());
  return [number, created](struct stat& into) {
    into.st_dev = makedev(0, 13);
    into.st_ino = number;
    into.st_mode = S_IFIFO | 0600;
    into.st_nlink = 1;
    into.st_uid = any_owner;
    into.st_gid = any_owner;
    into.st_blksize = Pipe::page;
    into.st_atim = into.st_mtim = into.st_ctim = created;
  };
}

std::pair<FilePtr, FilePtr> make_pipe(Env& env, int status_flags) {
  const auto pipe = std::make_shared<Pipe>(describe_new_pipe(env));
  return {std::make_shared<PipeEnd>(pipe, O_RDONLY | (status_flags & O_NONBLOCK), false),
          std::make_shared<PipeEnd>(pipe, O_WRONLY | status_flags, false)};
}

}  // namespace

SysResult sys_close(const Call& call, Fd fd) {
  if (const std::optional<SysResult> result = close_if_lingering(call, fd)) return *result;
  return call.process.files.close(fd.number) ? 0 : -EBADF;
}

SysResult sys_close_range(const Call& call, unsigned first, unsigned last,
                          Flags<close_range_flags> flags) {
  if (flags.unknown() != 0 || first > last) return -EINVAL;
  if (flags.has(CLOSE_RANGE_UNSHARE) && call.process.threads().size() > 1)
    return call.refuse(EINVAL, "CLOSE_RANGE_UNSHARE with several threads");
  DescriptorTable& files = call.process.files;
  for (unsigned each = first; each <= last && each < static_cast<unsigned>(files.end()); ++each) {
    const auto descriptor = static_cast<int>(each);
    if (!flags.has(CLOSE_RANGE_CLOEXEC)) {
      files.close(descriptor);
    } else if (files.find(descriptor) != nullptr) {
      files.set_close_on_exec(descriptor, true);
    }
  }
  return 0;
}

SysResult sys_dup(const Call& call, Fd fd) {
  DescriptorTable& files = call.process.files;
  return files.find(fd.number) == nullptr ? -EBADF : files.add(files.share(fd.number), false);
}

SysResult sys_dup2(const Call& call, Fd fd, Fd to) {
  if (fd.number != to.number) return sys_dup3(call, fd, to, {});
  return call.process.files.find(fd.number) == nullptr ? -EBADF : fd.number;
}

SysResult sys_dup3(const Call& call, Fd fd, Fd to, Flags<close_on_exec_flag> flags) {
  DescriptorTable& files = call.process.files;
  if (flags.unknown() != 0 || fd.number == to.number) return -EINVAL;
  if (to.number < 0 || to.number >= files.most || files.find(fd.number) == nullptr) return -EBADF;
  files.replace(to.number, files.share(fd.number), flags.has(O_CLOEXEC));
  return to.number;
}

SysResult sys_pipe(const Call& call, GuestPtr<std::array<int, 2>> ends) {
  return sys_pipe2(call, ends, {});
}

SysResult sys_pipe2(const Call& call, GuestPtr<std::array<int, 2>> ends, Flags<pipe_flags> flags) {
  if (flags.unknown() == O_EXCL) return call.refuse(ENOPKG, "O_NOTIFICATION_PIPE");
  if (flags.unknown() != 0) return -EINVAL;
  return call.put_pair(ends, make_pipe(call.process.env, flags.value & ~O_CLOEXEC),
                       flags.has(O_CLOEXEC));
}

SysResult sys_eventfd(const Call& call, unsigned value) { return sys_eventfd2(call, value, {}); }

SysResult sys_eventfd2(const Call& call, unsigned value, Flags<eventfd_flags> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  return call.process.files.add(
      std::make_shared<EventCounter>(value, flags.has(EFD_SEMAPHORE), flags.value & O_NONBLOCK),
      flags.has(EFD_CLOEXEC));
}

}  // namespace piccolo::posix
