// Lost wake-up: the stop flag is set without the mutex, so the signal can arrive between the
// worker's test of the flag and its wait. The join then deadlocks.
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

enum { ROUNDS = 10, JOBS = 4 };

static bool fixed;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static atomic_bool stopping;
static int queued, done;

static void* work(void* unused) {
  pthread_mutex_lock(&lock);
  for (;;) {
    while (queued == 0 && !stopping) pthread_cond_wait(&changed, &lock);
    if (queued == 0) break;
    queued--;
    done++;
  }
  pthread_mutex_unlock(&lock);
  return unused;
}

static void submit(void) {
  pthread_mutex_lock(&lock);
  queued++;
  pthread_cond_signal(&changed);
  pthread_mutex_unlock(&lock);
}

static void stop(void) {
  if (fixed) pthread_mutex_lock(&lock);
  stopping = true;
  pthread_cond_signal(&changed);
  if (fixed) pthread_mutex_unlock(&lock);
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  for (int round = 0; round < ROUNDS; round++) {
    stopping = false;
    pthread_t worker;
    pthread_create(&worker, NULL, work, NULL);
    for (int i = 0; i < JOBS; i++) submit();
    stop();
    pthread_join(worker, NULL);
  }
  assert(done == ROUNDS * JOBS);
  return 0;
}
