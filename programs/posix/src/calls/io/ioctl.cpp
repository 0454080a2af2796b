// ioctl(2): the requests that do not depend on the driver of a file. `File::ioctl` has the others.

#include "files/ioctl.hpp"

#include <algorithm>
#include <array>
#include <cerrno>

#include "calls/io/file_owner.hpp"
#include "calls/io/io.hpp"
#include "calls/io/open_files.hpp"
#include "calls/io/terminals.hpp"
#include "calls/sockets/interface_ioctl.hpp"
#include "files/pipe.hpp"
#include "process/line_buffering.hpp"
#include "terminal/requests.hpp"

namespace piccolo::posix {
namespace {

// From headers of the kernel that clash with those of the C library.
constexpr std::uint32_t get_block_size = _IO(0, 2);                     // FIGETBSZ
constexpr std::uint32_t clone_file = _IOW(0x94, 9, int);                // FICLONE
constexpr std::uint32_t clone_range = _IOC(_IOC_WRITE, 0x94, 13, 32U);  // FICLONERANGE
constexpr std::uint32_t set_socket_owner = 0x8901;                      // FIOSETOWN
constexpr std::uint32_t set_socket_group = 0x8902;                      // SIOCSPGRP
constexpr std::uint32_t get_socket_owner = 0x8903;                      // FIOGETOWN
constexpr std::uint32_t get_socket_group = 0x8904;                      // SIOCGPGRP
constexpr std::array ext4_requests{
    make_name(0x80086601U, "FS_IOC_GETFLAGS"),   make_name(0x40086602U, "FS_IOC_SETFLAGS"),
    make_name(0x80087601U, "FS_IOC_GETVERSION"), make_name(0xc020660bU, "FS_IOC_FIEMAP"),
    make_name(0x801c581fU, "FS_IOC_FSGETXATTR"), make_name(0x401c5820U, "FS_IOC_FSSETXATTR")};

class IoctlOfCall final : public Ioctl {
 public:
  IoctlOfCall(const Call& call, std::uint32_t number, std::uint64_t value) noexcept
      : Ioctl(call.process, number, value), call_(call) {}

  bool read(std::span<std::byte> into, std::uint64_t from) const override {
    return process.read(into, from);
  }
  bool write(std::uint64_t to, std::span<const std::byte> bytes) const override {
    return process.write(to, bytes);
  }
  std::int64_t refuse(int error, std::string_view what) const override {
    return call_.refuse(error, what);
  }

 private:
  const Call& call_;
};

SysResult ioctl_of_socket_owner(const Call& call, File& file, const Ioctl& ioctl) {
  if (file_type(file) != S_IFSOCK) return -ENOTTY;
  if (ioctl.request == get_socket_owner || ioctl.request == get_socket_group)
    return ioctl.output(file_owner_number(call, file));
  const std::optional<int> number = ioctl.input<int>();
  return number ? set_file_owner(call, file, *number) : -EFAULT;
}

// For what the file itself does not answer.
SysResult ioctl_by_default(File& file, const Ioctl& ioctl) {
  const struct stat status = file_status(file);
  const bool has_blocks = S_ISREG(status.st_mode) || S_ISDIR(status.st_mode);
  switch (ioctl.request) {
    case FIONREAD: {
      if (S_ISREG(status.st_mode))
        return ioctl.output(static_cast<int>(status.st_size - file.seek(0, SEEK_CUR)));
      const SysResult count = file.unread_bytes();
      return count < 0 ? count : ioctl.output(static_cast<int>(count));
    }
    case FIOQSIZE:
      return has_blocks ? ioctl.output(status.st_blocks * 512) : -ENOTTY;
    case get_block_size:
      return ioctl.output(4096);
    case clone_file:
    case clone_range:
      return S_ISREG(status.st_mode) ? -EOPNOTSUPP : -EINVAL;  // as ext4
    default:
      const auto known = std::ranges::find(ext4_requests, ioctl.request, &Name::value);
      return has_blocks && known != ext4_requests.end() ? ioctl.refuse(ENOTTY, known->text)
                                                        : -ENOTTY;
  }
}

}  // namespace

SysResult sys_ioctl(const Call& call, Fd fd, Symbol<ioctl_requests, std::uint32_t> request,
                    Address argument) {
  File* const file = usable_file(call, fd);
  if (file == nullptr) return -EBADF;
  const IoctlOfCall ioctl(call, request.value, argument.value);
  if (request.value == TIOCGWINSZ && call.process.tree.settings.line_buffered &&
      pipe_of(*file) != nullptr && is_musl_choosing_buffering(call.process, call.thread.cpu)) {
    return ioctl.output(winsize{});
  }
  switch (request.value) {
    case FIOCLEX:
    case FIONCLEX:
      call.process.files.set_close_on_exec(fd.number, request.value == FIOCLEX);
      return 0;
    case FIONBIO:
    case FIOASYNC: {
      const std::optional<int> on = ioctl.input<int>();
      if (!on) return -EFAULT;
      if (request.value == FIOASYNC)
        return set_signal_driven(call, fd, *file, *on != 0) ? 0 : -ENOTTY;
      file->flags = *on != 0 ? file->flags | O_NONBLOCK : file->flags & ~O_NONBLOCK;
      return 0;
    }
    case set_socket_owner:
    case set_socket_group:
    case get_socket_owner:
    case get_socket_group:
      return ioctl_of_socket_owner(call, *file, ioctl);
    case TIOCGPTPEER:
      return open_terminal_peer(call, *file, static_cast<int>(argument.value));
    default:
      if (changes_terminal(request.value)) {
        const SysResult held = check_foreground(call, *file, TerminalUse::change);
        if (held != 0) return held == -EIO && request.value == TIOCSPGRP ? -ENOTTY : held;
      }
      if (const auto* const socket = dynamic_cast<const Socket*>(file)) {
        if (const auto answer = ask_interface(ioctl, *socket)) return *answer;
      }
      const SysResult result = file->ioctl(ioctl);
      return result == -ENOTTY ? ioctl_by_default(*file, ioctl) : result;
  }
}

}  // namespace piccolo::posix
