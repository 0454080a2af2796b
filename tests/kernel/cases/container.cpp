// Users, owners, capabilities and PID 1. These cases run as the main program of a container: see
// on_linux.hpp.

#include <grp.h>
#include <linux/capability.h>
#include <linux/securebits.h>
#include <sys/auxv.h>
#include <sys/fsuid.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include <fstream>

#include "children.hpp"
#include "fs_support.hpp"

namespace {

using namespace kernel_test;
using namespace fs_test;

std::string credentials() {
  std::ifstream file("/proc/self/status");
  std::string text;
  for (std::string line; std::getline(file, line);) {
    for (const char* const each : {"Uid", "Gid", "Groups", "Cap"}) {
      if (line.starts_with(each)) text += line + ' ';
    }
  }
  return text;
}

std::string owner(const char* path) {
  const struct stat found = status(path);
  return std::to_string(found.st_uid) + ":" + std::to_string(found.st_gid) + " " + mode(path);
}

// In a child, as a user whose group is one more, and who is also in the group 50.
template <class Function>
pid_t start_as(uid_t user, Function function) {
  return start_child([&] {
    const gid_t extra = 50;
    if (setgroups(1, &extra) != 0 || setgid(user + 1) != 0 || setuid(user) != 0) SHOW(-1);
    function();
  });
}

template <class Function>
void as(uid_t user, Function function) {
  SHOW(wait_status(start_as(user, function)));
}

long set_capabilities(std::uint32_t effective, std::uint32_t permitted, std::uint32_t inheritable) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  const std::array<__user_cap_data_struct, 2> sets{{{effective, permitted, inheritable}, {}}};
  return syscall(SYS_capset, &header, sets.data());
}

void copy_program(const char* to) {
  std::ofstream(to) << std::ifstream("/proc/self/exe").rdbuf();
  SHOW(chmod(to, 0755));
}

void run_copy(const char* path) {
  SHOW(wait_status(start_child([&] { SHOW(execl(path, path, "show_credentials", nullptr)); })));
}

}  // namespace

PROGRAM(show_credentials) {
  SHOW(credentials());
  for (const unsigned long each : {11UL, 12UL, 13UL, 14UL, 23UL})
    SHOW(getauxval(each));  // AT_UID ...
}

CASE(container_ids) {
  SHOW(credentials());
  const std::array<gid_t, 3> groups{9, 3, 7};
  std::array<gid_t, 3> got{};
  SHOW(setgroups(3, groups.data()));
  SHOW(getgroups(2, got.data()));
  SHOW(getgroups(3, got.data()) == 3 ? got[0] : 0);
  SHOW(setregid(5, 6));
  SHOW(setfsuid(8));
  SHOW(credentials());
  SHOW(seteuid(10));
  SHOW(credentials());
  SHOW(setuid(11));
  SHOW(setgid(7));
  SHOW(setgid(5));
  SHOW(setgroups(0, nullptr));
  SHOW(setuid(0));
  SHOW(setresuid(1, 2, 3));
  SHOW(setreuid(3, 1));
  SHOW(setreuid(2, 1));
  SHOW(setfsuid(3));
  SHOW(credentials());
  SHOW(seteuid(0));
  SHOW(prctl(PR_GET_DUMPABLE));
}

// What setpriv does to keep a capability.
CASE(container_capabilities) {
  constexpr std::uint32_t kept = 1U << CAP_CHOWN | 1U << CAP_SETPCAP;
  copy_program("copy");
  SHOW(prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN));
  SHOW(prctl(PR_CAPBSET_DROP, CAP_KILL));
  run_copy("./copy");
  SHOW(prctl(PR_SET_KEEPCAPS, 1));
  SHOW(setresuid(7, 7, 7));
  SHOW(credentials());
  SHOW(set_capabilities(kept, kept, 1U << CAP_KILL));
  SHOW(set_capabilities(kept, kept, kept));
  SHOW(set_capabilities(0, kept | 1U << CAP_SETUID, 0));
  SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_SETUID, 0, 0));
  SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_CHOWN, 0, 0));
  SHOW(prctl(PR_SET_SECUREBITS, SECBIT_NOROOT | SECBIT_KEEP_CAPS_LOCKED));
  SHOW(prctl(PR_SET_KEEPCAPS, 1));
  SHOW(prctl(PR_SET_SECUREBITS, 0));
  SHOW(prctl(PR_GET_SECUREBITS));
  SHOW(chown("copy", 7, 8));
  run_copy("./copy");
}

CASE(container_set_id_programs) {
  for (const char* const each : {"root", "other"}) copy_program(each);
  SHOW(chmod("root", 04755));
  SHOW(chown("other", 20, 21));
  SHOW(chmod("other", 06755));
  run_copy("./other");
  as(7, [] {
    run_copy("./root");
    run_copy("./other");
    SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
    run_copy("./root");
  });
  SHOW(chown("root", 0, 0));
  SHOW(owner("root"));
}

CASE(container_owners) {
  umask(0);
  SHOW(mkdir("sticky", 01777) + mkdir("group", 0777) + mkdir("closed", 0700));
  SHOW(chown("group", 0, 60) + chmod("group", 02777));
  put("sticky/root", "");
  put("closed/file", "");
  put("shared", "");
  SHOW(chown("shared", 0, 50) + chmod("shared", 0064));
  as(7, [] {
    put("sticky/own", "");
    put("group/own", "");
    SHOW(mkdir("group/below", 0755));
    for (const char* const each : {"sticky/own", "group/own", "group/below"}) SHOW(owner(each));
    SHOW(opens("new", O_CREAT) + opens("closed/file", O_RDONLY) + opens("shared", O_RDWR));
    SHOW(opens("sticky/root", O_RDONLY | O_NOATIME));
    SHOW(unlink("sticky/root"));
    SHOW(rename("sticky/own", "sticky/root"));
    SHOW(link("sticky/root", "sticky/link"));
    SHOW(chmod("shared", 0777));
    SHOW(utimensat(AT_FDCWD, "shared", nullptr, 0));
    SHOW(chown("sticky/own", 8, 8));
    SHOW(chown("sticky/own", 7, 60));
    SHOW(chown("sticky/own", 7, 50));
    SHOW(chmod("group/own", 02600));
    SHOW(owner("sticky/own") + owner("group/own"));
  });
  SHOW(opens("group/own", O_RDWR));
  SHOW(access("group/own", X_OK));
  SHOW(unlink("sticky/own"));
  SHOW(setresuid(9, 0, 0));
  SHOW(access("closed/file", R_OK));
  SHOW(faccessat(AT_FDCWD, "closed/file", R_OK, AT_EACCESS));
}

CASE(container_mounts) {
  const char* const inner = "../old/directory/inner";
  SHOW(content(inner));
  SHOW(opens(inner, O_WRONLY) + opens("../old/directory/new", O_CREAT));
  SHOW(access(inner, W_OK));
  SHOW(truncate(inner, 0));
  SHOW(chmod(inner, 0600));
  SHOW(chown(inner, 1, 1));
  SHOW(utimensat(AT_FDCWD, inner, nullptr, 0));
  SHOW(unlink(inner));
  SHOW(mkdir("../old/directory/new", 0777));
  struct statvfs about{};
  SHOW(statvfs(inner, &about) == 0 && (about.f_flag & ST_RDONLY) != 0);
  SHOW(rename("../old/file", "file"));
  SHOW(link("../old/file", "file"));
  SHOW(rmdir("../work"));
}

CASE(container_first_process) {
  SHOW(getpid() * 1000 + getppid() * 100 + getpgrp() * 10 + getsid(0));
  SHOW(setsid());
  SHOW(raise(SIGTERM));
  SHOW(kill(-1, 0));
  const sigset_t blocked = block({SIGUSR1, SIGUSR2});
  SHOW(wait_status(start_child([] {
    for (const int each : {SIGKILL, SIGSTOP, SIGINT, SIGSEGV, SIGUSR1, SIGUSR2})
      SHOW(kill(1, each));
  })));
  SHOW(sigwaitinfo(&blocked, nullptr));
  SHOW(pthread_sigmask(SIG_UNBLOCK, &blocked, nullptr));
  const Gate adopted;
  SHOW(wait_status(start_child([&] {
    start_child([&] {
      adopted.pass();
      _exit(getppid() + 40);
    });
  })));
  adopted.open();
  SHOW(wait_status(-1));
  SHOW(wait_status(start_child([] { put("/proc/1/fd/1", "through PID 1\n"); })));
  start_child(&pause_forever);  // ends with this process
}

CASE(container_other_users) {
  const Gate started;
  std::array<int, 2> ends{};
  const sigset_t blocked = block({SIGCHLD});
  const pid_t victim = start_as(7, [&] {
    ucred peer{};
    socklen_t size = sizeof peer;
    SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()));
    SHOW(getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &size));
    SHOW(peer.uid * 100 + peer.gid);
    SHOW(status(ends[0]).st_uid);
    SHOW(shmget(1, 4096, IPC_CREAT | 0640) >= 0 && semget(1, 1, IPC_CREAT | 0604) >= 0 &&
         msgget(1, IPC_CREAT | 0600) >= 0);
    started.open();
    pause_forever();
  });
  started.pass();
  SHOW(shmget(1, 0, 0400));
  SHOW(semctl(semget(1, 0, 0400), 0, GETVAL));
  SHOW(semctl(semget(1, 0, 0), 0, IPC_RMID));
  SHOW(msgctl(msgget(1, 0), IPC_RMID, nullptr));
  SHOW(shmctl(shmget(1, 0, 0), IPC_RMID, nullptr));
  as(9, [&] {
    SHOW(kill(victim, SIGTERM));
    SHOW(kill(victim, SIGCONT));
    SHOW(kill(1, 0));
    SHOW(kill(-1, SIGTERM));
  });
  siginfo_t info{};
  SHOW(sigwaitinfo(&blocked, &info) == SIGCHLD ? info.si_uid : 0);
  SHOW(kill(victim, SIGKILL));
  SHOW(waitid(P_PID, static_cast<id_t>(victim), &info, WEXITED) == 0 ? info.si_uid : 0);
}
