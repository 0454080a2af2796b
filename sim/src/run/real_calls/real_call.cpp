#include "run/real_calls/real_call.hpp"

#ifdef __x86_64__

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <charconv>

// Only defined if a sanitizer is linked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] void __sanitizer_set_report_path(const char* path);

namespace piccolo::sim {
namespace {

enum class Effect : std::uint8_t {
  opens,         // the argument is a path, and the next one has the flags of `open`
  opens_how,     // the same, but the next one points to the flags
  creates,       // the argument is a path to open for writing
  changes_path,  // the argument is a path
  writes,        // the argument is a descriptor
  maps,          // the same, for `mmap`
  uses_socket,   // the argument is a descriptor, which only matters if it is a socket
  uses_file,
  opens_socket,
  starts_thread,
};

struct WatchedCall {
  long number;
  std::string_view name;
  Effect effect;
  std::size_t argument = 0;
};

#define PICCOLO_WATCH(call, effect, argument) \
  WatchedCall { SYS_##call, #call, Effect::effect, argument }
constexpr std::array watched_calls{
    PICCOLO_WATCH(open, opens, 0),
    PICCOLO_WATCH(openat, opens, 1),
    PICCOLO_WATCH(openat2, opens_how, 1),
    PICCOLO_WATCH(creat, creates, 0),
    PICCOLO_WATCH(truncate, changes_path, 0),
    PICCOLO_WATCH(rename, changes_path, 0),
    PICCOLO_WATCH(renameat, changes_path, 1),
    PICCOLO_WATCH(renameat2, changes_path, 1),
    PICCOLO_WATCH(unlink, changes_path, 0),
    PICCOLO_WATCH(unlinkat, changes_path, 1),
    PICCOLO_WATCH(mkdir, changes_path, 0),
    PICCOLO_WATCH(mkdirat, changes_path, 1),
    PICCOLO_WATCH(rmdir, changes_path, 0),
    PICCOLO_WATCH(link, changes_path, 1),
    PICCOLO_WATCH(linkat, changes_path, 3),
    PICCOLO_WATCH(symlink, changes_path, 1),
    PICCOLO_WATCH(symlinkat, changes_path, 2),
    PICCOLO_WATCH(mknod, changes_path, 0),
    PICCOLO_WATCH(mknodat, changes_path, 1),
    PICCOLO_WATCH(chmod, changes_path, 0),
    PICCOLO_WATCH(fchmodat, changes_path, 1),
    PICCOLO_WATCH(chown, changes_path, 0),
    PICCOLO_WATCH(lchown, changes_path, 0),
    PICCOLO_WATCH(fchownat, changes_path, 1),
    PICCOLO_WATCH(utimensat, changes_path, 1),
    PICCOLO_WATCH(setxattr, changes_path, 0),
    PICCOLO_WATCH(lsetxattr, changes_path, 0),
    PICCOLO_WATCH(removexattr, changes_path, 0),
    PICCOLO_WATCH(lremovexattr, changes_path, 0),
    PICCOLO_WATCH(write, writes, 0),
    PICCOLO_WATCH(writev, writes, 0),
    PICCOLO_WATCH(pwrite64, writes, 0),
    PICCOLO_WATCH(pwritev, writes, 0),
    PICCOLO_WATCH(pwritev2, writes, 0),
    PICCOLO_WATCH(sendfile, writes, 0),
    PICCOLO_WATCH(copy_file_range, writes, 2),
    PICCOLO_WATCH(splice, writes, 2),
    PICCOLO_WATCH(ftruncate, writes, 0),
    PICCOLO_WATCH(fallocate, writes, 0),
    PICCOLO_WATCH(fsync, writes, 0),
    PICCOLO_WATCH(fdatasync, writes, 0),
    PICCOLO_WATCH(fchmod, writes, 0),
    PICCOLO_WATCH(fchown, writes, 0),
    PICCOLO_WATCH(fsetxattr, writes, 0),
    PICCOLO_WATCH(fremovexattr, writes, 0),
    PICCOLO_WATCH(mmap, maps, 4),
    PICCOLO_WATCH(msync, uses_file, 0),
    PICCOLO_WATCH(io_submit, uses_file, 0),
    PICCOLO_WATCH(io_uring_enter, uses_file, 0),
    PICCOLO_WATCH(socket, opens_socket, 0),
    PICCOLO_WATCH(socketpair, opens_socket, 0),
    PICCOLO_WATCH(bind, uses_socket, 0),
    PICCOLO_WATCH(listen, uses_socket, 0),
    PICCOLO_WATCH(accept, uses_socket, 0),
    PICCOLO_WATCH(accept4, uses_socket, 0),
    PICCOLO_WATCH(connect, uses_socket, 0),
    PICCOLO_WATCH(sendto, uses_socket, 0),
    PICCOLO_WATCH(sendmsg, uses_socket, 0),
    PICCOLO_WATCH(sendmmsg, uses_socket, 0),
    PICCOLO_WATCH(recvfrom, uses_socket, 0),
    PICCOLO_WATCH(recvmsg, uses_socket, 0),
    PICCOLO_WATCH(recvmmsg, uses_socket, 0),
    PICCOLO_WATCH(read, uses_socket, 0),
    PICCOLO_WATCH(readv, uses_socket, 0),
    PICCOLO_WATCH(clone, starts_thread, 0),
    PICCOLO_WATCH(clone3, starts_thread, 0),
    PICCOLO_WATCH(fork, starts_thread, 0),
    PICCOLO_WATCH(vfork, starts_thread, 0),
};
#undef PICCOLO_WATCH

struct FileIdentity {
  dev_t device = 0;
  ino_t inode = 0;
  bool operator==(const FileIdentity&) const = default;
};

long status_of_descriptor(long descriptor, struct stat& status) noexcept {
  return untrapped_call(SYS_fstat, descriptor, std::bit_cast<long>(&status));
}

std::array<FileIdentity, 2> standard_streams() noexcept {
  struct stat output{};
  struct stat error{};
  status_of_descriptor(STDOUT_FILENO, output);
  status_of_descriptor(STDERR_FILENO, error);
  return {{{output.st_dev, output.st_ino}, {error.st_dev, error.st_ino}}};
}

const std::array<FileIdentity, 2>& first_standard_streams() noexcept {
  static const std::array<FileIdentity, 2> streams = standard_streams();
  return streams;
}

bool is_harmless_target(const struct stat& status) noexcept {
  if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode) && !S_ISBLK(status.st_mode) &&
      !S_ISSOCK(status.st_mode))
    return true;
  const FileIdentity file{status.st_dev, status.st_ino};
  return std::ranges::count(first_standard_streams(), file) > 0 ||
         std::ranges::count(standard_streams(), file) > 0;
}

std::optional<RealCall> call_with_path(const WatchedCall& watched, long path) noexcept {
  RealCall found{RealCall::Kind::file, watched.name};
  if (path == 0) return found;
  struct stat status{};
  const long result = untrapped_call(SYS_stat, path, std::bit_cast<long>(&status));
  if (result == -EFAULT) return std::nullopt;
  if (result == 0 && watched.effect != Effect::changes_path && is_harmless_target(status))
    return std::nullopt;
  std::string_view(std::bit_cast<const char*>(path)).copy(found.path.data(), found.path.size() - 1);
  return found;
}

std::optional<RealCall> call_with_descriptor(const WatchedCall& watched, int descriptor) noexcept {
  struct stat status{};
  if (descriptor <= STDERR_FILENO || status_of_descriptor(descriptor, status) != 0)
    return std::nullopt;
  const bool is_socket = S_ISSOCK(status.st_mode);
  if ((!is_socket && watched.effect == Effect::uses_socket) || is_harmless_target(status))
    return std::nullopt;
  if (is_socket) return RealCall{RealCall::Kind::socket, watched.name};
  constexpr std::string_view directory = "/proc/self/fd/";
  std::array<char, 32> link{};
  std::to_chars(link.data() + directory.copy(link.data(), directory.size()), &link.back(),
                descriptor);
  RealCall found{RealCall::Kind::file, watched.name};
  untrapped_call(SYS_readlink, std::bit_cast<long>(link.data()),
                 std::bit_cast<long>(found.path.data()), long{sizeof found.path} - 1);
  if (std::string_view(found.path.data()).starts_with("/memfd:")) return std::nullopt;
  return found;
}

bool opens_for_writing(long flags) noexcept {
  return (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0;
}

bool maps_for_writing(const TrappedCall& call) noexcept {
  return (call.arguments[2] & PROT_WRITE) != 0 &&
         (call.arguments[3] & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED;
}

std::optional<RealCall> judge_call(const WatchedCall& watched, const TrappedCall& call) noexcept {
  const long subject = call.arguments[watched.argument];
  const long next = call.arguments[watched.argument + 1];
  switch (watched.effect) {
    case Effect::opens:
      return opens_for_writing(next) ? call_with_path(watched, subject) : std::nullopt;
    case Effect::opens_how:
      if (next == 0 || !opens_for_writing(*std::bit_cast<const long*>(next))) return std::nullopt;
      [[fallthrough]];
    case Effect::creates:
    case Effect::changes_path:
      return call_with_path(watched, subject);
    case Effect::maps:
      if (!maps_for_writing(call)) return std::nullopt;
      [[fallthrough]];
    case Effect::writes:
    case Effect::uses_socket:
      return call_with_descriptor(watched, static_cast<int>(subject));
    case Effect::uses_file:
      return RealCall{RealCall::Kind::file, watched.name};
    case Effect::opens_socket:
      return RealCall{RealCall::Kind::socket, watched.name};
    case Effect::starts_thread:
      break;
  }
  return RealCall{RealCall::Kind::thread, watched.name};
}

// A sanitizer writes its log and starts its symbolizer with system calls of its own, while those of
// the program come from the C library.
bool is_call_of_sanitizer(const TrappedCall& call) noexcept {
  Dl_info code{};
  return __sanitizer_set_report_path != nullptr && dladdr(call.instruction, &code) != 0 &&
         !std::string_view(code.dli_fname).contains("/libc.so");
}

}  // namespace

std::optional<RealCall> real_call_in(const TrappedCall& call) noexcept {
  const auto* const watched = std::ranges::find(watched_calls, call.number, &WatchedCall::number);
  if (watched == watched_calls.end()) return std::nullopt;
  std::optional<RealCall> found = judge_call(*watched, call);
  if (found && is_call_of_sanitizer(call)) found.reset();
  return found;
}

void remember_standard_streams() noexcept { first_standard_streams(); }

}  // namespace piccolo::sim

#else

namespace piccolo::sim {

std::optional<RealCall> real_call_in(const TrappedCall&) noexcept { return std::nullopt; }
void remember_standard_streams() noexcept {}

}  // namespace piccolo::sim

#endif
