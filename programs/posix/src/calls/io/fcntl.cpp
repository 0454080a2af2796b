// fcntl(2).

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <map>

#include "calls/io/file_owner.hpp"
#include "calls/io/io.hpp"
#include "calls/io/locks.hpp"
#include "calls/io/open_files.hpp"
#include "files/pipe.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {
namespace {

// They only place data on a flash drive, so reading them back is all that a program can see.
struct WriteHints {
  std::map<std::pair<dev_t, ino_t>, std::uint64_t> by_file;
};

SysResult set_status_flags(const Call& call, Fd fd, File& file, int flags) {
  constexpr int changeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
  const int added = flags & ~file.flags;
  if ((added & O_NOATIME) != 0 &&
      !call.process.credentials().acts_as_owner(file_status(file).st_uid))
    return -EPERM;
  if ((added & O_DIRECT) != 0 && file_type(file) != S_IFREG && pipe_of(file) == nullptr)
    return -EINVAL;
  set_signal_driven(call, fd, file, (flags & O_ASYNC) != 0);
  file.flags = (file.flags & ~changeable) | (flags & changeable);
  return 0;
}

SysResult control_owner(const Call& call, File& file, int command, std::uint64_t argument) {
  const auto number = static_cast<int>(argument);
  switch (command) {
    case F_SETOWN:
      return set_file_owner(call, file, number);
    case F_GETOWN:
      return file_owner_number(call, file);
    case F_SETOWN_EX: {
      const std::optional<FileOwnerId> wanted = call.read(GuestPtr<FileOwnerId>{argument});
      return wanted ? set_file_owner(call, file, *wanted) : -EFAULT;
    }
    case F_GETOWN_EX:
      return call.write(GuestPtr<FileOwnerId>{argument}, file_owner(call, file));
    case F_SETSIG:
      if (number < 0 || number >= NSIG) return -EINVAL;
      set_owner_signal(call, file, number);
      return 0;
    default:
      return owner_signal(file);
  }
}

SysResult control_write_hint(const Call& call, const File& file, int command,
                             GuestPtr<std::uint64_t> argument) {
  const struct stat status = file_status(file);
  const auto hints = host_state<WriteHints>(call.process.env);
  std::uint64_t& hint = hints->by_file[{status.st_dev, status.st_ino}];
  if (command == F_GET_RW_HINT) return call.write(argument, hint);
  const std::optional<std::uint64_t> wanted = call.read(argument);
  if (!wanted) return -EFAULT;
  if (*wanted > RWH_WRITE_LIFE_EXTREME) return -EINVAL;
  hint = *wanted;
  return 0;
}

SysResult set_lease(const Call& call, const File& file, int type) {
  const struct stat status = file_status(file);
  if (!call.process.credentials().is_owner(status.st_uid)) return -EACCES;
  if (!S_ISREG(status.st_mode) || (type != F_RDLCK && type != F_WRLCK && type != F_UNLCK))
    return -EINVAL;
  return type == F_UNLCK ? -EAGAIN : call.refuse(EINVAL, "F_SETLEASE");
}

// The commands that a descriptor with O_PATH lacks.
SysResult control_open_file(const Call& call, Fd fd, File& file, int command,
                            std::uint64_t argument) {
  const auto number = static_cast<int>(argument);
  switch (command) {
    case F_SETFL:
      return set_status_flags(call, fd, file, number);
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
      return control_record_lock(call, fd, file, command, {argument});
    case F_SETOWN:
    case F_GETOWN:
    case F_SETOWN_EX:
    case F_GETOWN_EX:
    case F_SETSIG:
    case F_GETSIG:
      return control_owner(call, file, command, argument);
    case F_SETPIPE_SZ:
    case F_GETPIPE_SZ: {
      Pipe* const pipe = pipe_of(file);
      if (pipe == nullptr) return -EBADF;
      if (command == F_GETPIPE_SZ) return static_cast<SysResult>(pipe->capacity());
      return pipe->set_capacity(static_cast<std::uint32_t>(argument));
    }
    case F_ADD_SEALS:
      return is_writable(file) ? file.add_seals(number) : -EPERM;
    case F_GET_SEALS:
      return file.seals();
    case F_GET_RW_HINT:
    case F_SET_RW_HINT:
      return control_write_hint(call, file, command, {argument});
    case F_SETLEASE:
      return set_lease(call, file, number);
    case F_GETLEASE:
      return F_UNLCK;
    case F_NOTIFY:
      if ((static_cast<std::uint32_t>(argument) & ~DN_MULTISHOT) == 0) return 0;  // removes them
      return file_type(file) == S_IFDIR ? call.refuse(EINVAL, "F_NOTIFY") : -ENOTDIR;
    default:
      return -EINVAL;
  }
}

}  // namespace

SysResult sys_fcntl(const Call& call, Fd fd, Symbol<fcntl_commands> command,
                    std::uint64_t argument) {
  DescriptorTable& files = call.process.files;
  File* const file = call.file(fd);
  if (file == nullptr) return -EBADF;
  switch (command.value) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC: {
      const auto least = static_cast<int>(argument);
      if (least < 0 || least >= files.most) return -EINVAL;
      return files.add(files.share(fd.number), command.value == F_DUPFD_CLOEXEC, least);
    }
    case F_GETFD:
      return files.close_on_exec(fd.number) ? FD_CLOEXEC : 0;
    case F_SETFD:
      files.set_close_on_exec(fd.number, (argument & FD_CLOEXEC) != 0);
      return 0;
    case F_GETFL:
      return file->flags;
    default:
      if ((file->flags & O_PATH) != 0) return -EBADF;
      return control_open_file(call, fd, *file, command.value, argument);
  }
}

}  // namespace piccolo::posix
