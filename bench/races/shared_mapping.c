// Processes race on a shared mapping: each copies a record to the end of a log, and only then
// advances the end, so two records can get the same place.
#include <assert.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { WORKERS = 3, RECORDS = 20 };

struct log {
  atomic_size_t end;
  char text[4000];
};

static bool fixed;

static void append(struct log* log, const char* record, size_t size) {
  if (fixed) {
    memcpy(log->text + atomic_fetch_add(&log->end, size), record, size);
  } else {
    memcpy(log->text + log->end, record, size);
    log->end += size;
  }
}

static int format(char record[static 32], int worker, int job) {
  return snprintf(record, 32, "worker %d finished job %d\n", worker, job);
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  struct log* log =
      mmap(NULL, sizeof *log, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  assert(log != MAP_FAILED);
  char record[32];
  for (int worker = 0; worker < WORKERS; worker++) {
    pid_t child = fork();
    assert(child >= 0);
    if (child > 0) continue;
    for (int job = 0; job < RECORDS; job++) append(log, record, format(record, worker, job));
    _exit(0);
  }
  for (int worker = 0; worker < WORKERS; worker++) wait(NULL);
  for (int worker = 0; worker < WORKERS; worker++) {
    for (int job = 0; job < RECORDS; job++) {
      format(record, worker, job);
      assert(strstr(log->text, record));
    }
  }
  return 0;
}
