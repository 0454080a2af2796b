// A program for coverage_test.py, which finds the lines by their comments. Compiled with -DLIBRARY, it is a library.

#ifdef LIBRARY

int work(int value) {
  return value + 1; /* WORK */
}

#else

#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static volatile int total;
static volatile int is_done;

__attribute__((noinline)) static void step(void) {
  total = total + 1; /* STEP */
}

static void steps(int count) {
  while (count-- > 0) step();
}

static void* finish_later(void* unused) {
  usleep(1000);
  is_done = 1;
  return unused;
}

static void spin(void) {
  static volatile int spins;
  pthread_t other;
  pthread_create(&other, 0, finish_later, 0);
  while (!is_done) spins = spins + 1;
  steps(2);
}

static void call_library(int unloads) {
  void* library = dlopen("./library.so", RTLD_NOW);
  ((int (*)(int))dlsym(library, "work"))(1);
  if (unloads) dlclose(library);
}

int main(int argc, char** argv) {
  const char* mode = argv[argc - 1];
  steps(3);
  if (strcmp(mode, "kill") == 0) raise(SIGKILL);
  if (strcmp(mode, "_exit") == 0) _exit(0);
  if (strcmp(mode, "wait") == 0) pause();
  if (strcmp(mode, "spin") == 0) spin();
  if (strcmp(mode, "fork") == 0) fork() == 0 ? steps(5) : (void)wait(0);
  if (strcmp(mode, "daemon") == 0 && daemon(1, 1) == 0) steps(5);
  if (strcmp(mode, "exec") == 0) execl(argv[0], argv[0], "exit", (char*)0);
  if (strcmp(mode, "failed-exec") == 0 && execl("/none", "none", (char*)0) != 0) steps(5);
  if (strcmp(mode, "dlopen") == 0) {
    call_library(1);
    call_library(0);
    raise(SIGKILL);
  }
  return 0;
}

#endif
