// Signal versus flag: SIGCHLD can arrive between the test of the flag and pause(), which then
// never returns.
#include <assert.h>
#include <signal.h>
#include <stdbool.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { JOBS = 10 };

static volatile sig_atomic_t child_exited;

static void on_child(int number) {
  (void)number;
  child_exited = 1;
}

static void wait_for_signal(bool fixed) {
  if (!fixed) {
    while (!child_exited) pause();
    return;
  }
  sigset_t blocked, before;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGCHLD);
  sigprocmask(SIG_BLOCK, &blocked, &before);
  while (!child_exited) sigsuspend(&before);
  sigprocmask(SIG_SETMASK, &before, NULL);
}

int main(int argc, char** argv) {
  bool fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  struct sigaction action = {.sa_handler = on_child, .sa_flags = SA_RESTART | SA_NOCLDSTOP};
  sigaction(SIGCHLD, &action, NULL);
  for (int job = 0; job < JOBS; job++) {
    child_exited = 0;
    pid_t child = fork();
    assert(child >= 0);
    if (child == 0) _exit(job);
    wait_for_signal(fixed);
    int status;
    pid_t reaped = waitpid(child, &status, 0);
    assert(reaped == child && WEXITSTATUS(status) == job);
  }
  return 0;
}
