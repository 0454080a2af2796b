#include "on_linux.hpp"

#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "sandbox.hpp"

namespace piccolo::test {
namespace {

constexpr int silence_timeout_ms = 30'000;

constexpr int namespaces = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWIPC;

bool mount_onto_itself(const std::string& path, unsigned long flags) {
  return ::mount(path.c_str(), path.c_str(), nullptr, MS_BIND, nullptr) == 0 &&
         ::mount(nullptr, path.c_str(), nullptr, MS_BIND | MS_REMOUNT | flags, nullptr) == 0;
}

// Returns in a child, whose exit code becomes that of this process.
bool enter_container(const Sandbox& sandbox) {
  constexpr std::array of_docker{
      CAP_CHOWN,      CAP_DAC_OVERRIDE, CAP_FOWNER,      CAP_FSETID,           CAP_KILL,
      CAP_SETGID,     CAP_SETUID,       CAP_SETPCAP,     CAP_NET_BIND_SERVICE, CAP_NET_RAW,
      CAP_SYS_CHROOT, CAP_MKNOD,        CAP_AUDIT_WRITE, CAP_SETFCAP};
  if (::setsid() < 0 || ::unshare(namespaces) != 0) return false;
  if (const pid_t first = ::fork(); first != 0) {
    int status = 0;
    ::_exit(::waitpid(first, &status, 0) == first && WIFEXITED(status) ? WEXITSTATUS(status) : 128);
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (int each = 0; each <= CAP_LAST_CAP; ++each) {
    if (std::ranges::count(of_docker, each) == 0) ::prctl(PR_CAPBSET_DROP, each);
  }
  const gid_t root = 0;
  return ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
         ::mount("proc", "/proc", "proc", 0, nullptr) == 0 &&
         mount_onto_itself(sandbox.working_directory(), 0) &&
         mount_onto_itself(sandbox.working_directory() / "../old/directory", MS_RDONLY) &&
         ::setgroups(1, &root) == 0;
}

[[noreturn]] void become_case(const std::string& name, const Sandbox& sandbox, uid_t user,
                              int output) {
  ::prctl(PR_SET_PDEATHSIG, 0);  // a case could see it
  // The other user may not be able to reach the build directory.
  const int program = ::open(PICCOLO_CASES, O_RDONLY | O_CLOEXEC);
  ::dup2(::open("/dev/null", O_RDWR | O_CLOEXEC), STDIN_FILENO);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
  ::close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
  for (int signal = 1; signal < NSIG; ++signal) static_cast<void>(std::signal(signal, SIG_DFL));
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  const bool is_ready =
      (!is_in_container(name) || enter_container(sandbox)) && ::setsid() >= 0 &&
      ::chdir(sandbox.working_directory().c_str()) == 0 &&
      (user == ::geteuid() || (::fchown(output, user, user) == 0 && ::setgroups(1, &user) == 0 &&
                               ::setgid(user) == 0 && ::setuid(user) == 0));
  std::string path = PICCOLO_CASES;
  std::string word = name;
  const std::array<char*, 3> words{path.data(), name.empty() ? nullptr : word.data(), nullptr};
  const std::array<const char*, 4> environment{"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/",
                                               "LANG=C.UTF-8", nullptr};
  if (is_ready) ::fexecve(program, words.data(), const_cast<char* const*>(environment.data()));
  std::perror("cannot start the case");
  ::_exit(127);
}

}  // namespace

bool can_create_container() {
  const Sandbox sandbox(::geteuid());
  os::ChildProcess probe([&] { ::_exit(enter_container(sandbox) ? 0 : 1); });
  return probe.wait() == 0;
}

std::string run_on_linux(const std::string& name) {
  const uid_t user = ::geteuid() == 0 && !is_in_container(name) ? 1000 : ::geteuid();
  const Sandbox sandbox(user);
  os::Pipe pipe = os::make_pipe();
  os::ChildProcess child([&] { become_case(name, sandbox, user, pipe.writer.get()); });
  pipe.writer = {};
  std::string output;
  std::array<char, 4096> buffer{};
  pollfd readable{pipe.reader.get(), POLLIN, 0};
  while (true) {
    if (::poll(&readable, 1, silence_timeout_ms) == 0) {
      ::kill(-child.id(), SIGKILL);
      output += "the case does not end on Linux\n";
      break;
    }
    const ssize_t size = ::read(pipe.reader.get(), buffer.data(), buffer.size());
    if (size <= 0) break;
    output.append(buffer.data(), static_cast<std::size_t>(size));
  }
  pipe.reader = {};
  const int status = child.wait();
  const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return code == 0 ? output : output + "exit code " + std::to_string(code) + '\n';
}

}  // namespace piccolo::test
