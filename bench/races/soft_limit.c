// Overshoot of a soft limit: a worker tests the number of sessions, and then adds its own. The
// table has spare places for that, so it overflows only if four workers are between the two steps.
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

enum { WORKERS = 32, LIMIT = 20, SPARE = 2 };

static bool fixed;
static pthread_barrier_t start;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_t owners[LIMIT + SPARE];
static atomic_int sessions, refused;

static bool admit(void) {
  if (sessions >= LIMIT) return false;
  pthread_mutex_lock(&lock);
  bool admitted = !fixed || sessions < LIMIT;
  if (admitted) {
    assert(sessions < LIMIT + SPARE);
    owners[sessions++] = pthread_self();
  }
  pthread_mutex_unlock(&lock);
  return admitted;
}

static void* work(void* unused) {
  pthread_barrier_wait(&start);
  if (!admit()) refused++;
  return unused;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  pthread_barrier_init(&start, NULL, WORKERS);
  pthread_t workers[WORKERS];
  for (int i = 0; i < WORKERS; i++) pthread_create(&workers[i], NULL, work, NULL);
  for (int i = 0; i < WORKERS; i++) pthread_join(workers[i], NULL);
  assert(sessions + refused == WORKERS && !pthread_equal(owners[0], owners[1]));
  return 0;
}
