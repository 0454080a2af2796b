// Pool exhaustion: a copy takes two connections, one after the other. The workers deadlock if all
// of them hold their first connection at once.
#include <assert.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

enum { WORKERS = 8, CONNECTIONS = 8, COPIES = 10 };

static bool fixed;
static sem_t idle;
static pthread_mutex_t taking = PTHREAD_MUTEX_INITIALIZER;
static atomic_int copied;

static void copy(void) {
  if (fixed) pthread_mutex_lock(&taking);
  sem_wait(&idle);  // for the source
  sem_wait(&idle);  // for the destination
  if (fixed) pthread_mutex_unlock(&taking);
  copied++;
  sem_post(&idle);
  sem_post(&idle);
}

static void* work(void* unused) {
  for (int i = 0; i < COPIES; i++) copy();
  return unused;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  sem_init(&idle, 0, CONNECTIONS);
  pthread_t workers[WORKERS];
  for (int i = 0; i < WORKERS; i++) pthread_create(&workers[i], NULL, work, NULL);
  for (int i = 0; i < WORKERS; i++) pthread_join(workers[i], NULL);
  assert(copied == WORKERS * COPIES);
  return 0;
}
