// Lost update: threads add samples to a running summary in plain memory, without the lock.
#include <assert.h>
#include <pthread.h>
#include <stdbool.h>
#include <string.h>

enum { THREADS = 3, SAMPLES = 200 };

static bool fixed;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static double total;

static void record(double sample) {
  if (fixed) pthread_mutex_lock(&lock);
  total += sample;
  if (fixed) pthread_mutex_unlock(&lock);
}

static void* work(void* argument) {
  const char* request = argument;
  for (int i = 0; i < SAMPLES; i++) record(strcspn(request, " "));
  return NULL;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  char* requests[THREADS] = {"GET /", "POST /orders", "DELETE /orders/1"};
  pthread_t threads[THREADS];
  for (int i = 0; i < THREADS; i++) pthread_create(&threads[i], NULL, work, requests[i]);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  assert(total == SAMPLES * (3 + 4 + 6));
  return 0;
}
