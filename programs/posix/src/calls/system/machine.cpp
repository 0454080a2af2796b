// What a program can ask about its machine.

#include <sys/personality.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <span>
#include <string_view>
#include <utility>

#include "calls/call.hpp"
#include "calls/system/system.hpp"
#include "fs/mounts.hpp"
#include "piccolo/net_sim/host_info.hpp"
#include "process/identity.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {

SysResult sys_uname(const Call& call, GuestPtr<utsname> names) {
  utsname answer{};
  const auto set = [](auto& to, std::string_view text) { text.copy(to, sizeof to - 1); };
  set(answer.sysname, "Linux");
  set(answer.nodename, call.process.file_system.mounts().hostname());
  set(answer.release, kernel_release);
  set(answer.version, kernel_version);
  set(answer.machine,
      (call.process.identity.personality & PER_MASK) == PER_LINUX32 ? "i686" : "x86_64");
  set(answer.domainname, "(none)");
  return call.write(names, answer);
}

SysResult sys_sysinfo(const Call& call, GuestPtr<struct sysinfo> about) {
  struct sysinfo answer{};
  const Process& process = call.process;
  const Duration uptime = process.clocks.peek(ClockBase::boot);
  answer.uptime = std::chrono::ceil<std::chrono::seconds>(uptime).count();
  answer.totalram = detail::host_limits(process.env).memory;
  answer.freeram = hardware::free_bytes(answer.totalram);
  answer.mem_unit = 1;
  const std::size_t threads = process.table.thread_count();
  answer.procs = static_cast<std::uint16_t>(threads + 1);  // with init
  return call.write(about, answer);
}

// The pool is always ready, so the flags change nothing, as on Linux after its boot.
SysResult sys_getrandom(const Call& call, GuestPtr<std::byte> into, std::size_t size,
                        Flags<getrandom_flags> flags) {
  if (flags.unknown() != 0 || (flags.has(GRND_RANDOM) && flags.has(GRND_INSECURE))) return -EINVAL;
  constexpr std::size_t most = 0x7fff'f000;
  size = std::min(size, most);
  std::array<std::byte, 256> buffer{};
  std::size_t done = 0;
  while (done < size) {
    // Ends with a page, so that the count is right if the next one cannot be written.
    const std::uint64_t to = into.address + done;
    const auto part = std::span(buffer).first(
        std::min({size - done, buffer.size(), page_bytes - to % page_bytes}));
    call.process.random.fill(part);
    if (!call.process.write(to, part)) return done > 0 ? static_cast<SysResult>(done) : -EFAULT;
    done += part.size();
  }
  return static_cast<SysResult>(done);
}

// Addresses are never random, so ADDR_NO_RANDOMIZE always holds.
SysResult sys_personality(const Call& call, unsigned wanted) {
  std::uint32_t& personality = call.process.identity.personality;
  if (wanted == UINT32_MAX) return personality;
  if ((wanted & ~(unsigned{ADDR_NO_RANDOMIZE} | unsigned{PER_LINUX32})) != 0)
    return call.refuse(EINVAL, "other personalities");
  return std::exchange(personality, wanted);
}

// Only threads share these things, so a process with one thread has nothing to unshare.
SysResult sys_unshare(const Call& call, Flags<unshare_flags, std::uint64_t> flags) {
  constexpr std::uint64_t of_threads = CLONE_VM | CLONE_SIGHAND | CLONE_THREAD;
  constexpr std::uint64_t tables = CLONE_FS | CLONE_FILES | CLONE_SYSVSEM;
  const bool has_other_threads = call.process.threads().size() > 1;
  if (flags.unknown() != 0 || (has_other_threads && flags.has(of_threads | CLONE_NEWUSER)))
    return -EINVAL;
  if (flags.has(~(of_threads | tables))) return call.refuse(EPERM, "namespaces");
  if (has_other_threads && flags.has(tables))
    return call.refuse(EINVAL, "in a process with threads");
  return 0;
}

SysResult sys_ni_syscall(const Call& /*call*/) { return -ENOSYS; }

}  // namespace piccolo::posix
