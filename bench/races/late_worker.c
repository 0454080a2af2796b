// Late worker: each worker counts itself as a user of the settings only once it runs. One that
// starts after the others have done all jobs finds the settings freed.
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { WORKERS = 64, JOBS = 256 };

struct settings {
  int job_microseconds;
};

static bool fixed;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t left = PTHREAD_COND_INITIALIZER;
static struct settings* settings;
static int users;
static atomic_int taken, done;

static void* work(void* unused) {
  pthread_mutex_lock(&lock);
  if (!fixed) users++;
  assert(settings != NULL);
  int duration = settings->job_microseconds;
  pthread_mutex_unlock(&lock);
  while (taken++ < JOBS) {
    usleep(duration);
    done++;
  }
  pthread_mutex_lock(&lock);
  if (--users == 0) pthread_cond_signal(&left);
  pthread_mutex_unlock(&lock);
  return unused;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  settings = malloc(sizeof *settings);
  settings->job_microseconds = 2000;
  if (fixed) users = WORKERS;
  pthread_t workers[WORKERS];
  for (int i = 0; i < WORKERS; i++) pthread_create(&workers[i], NULL, work, NULL);
  pthread_mutex_lock(&lock);
  while (done < JOBS || users > 0) pthread_cond_wait(&left, &lock);
  free(settings);
  settings = NULL;
  pthread_mutex_unlock(&lock);
  for (int i = 0; i < WORKERS; i++) pthread_join(workers[i], NULL);
  return 0;
}
