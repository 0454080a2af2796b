// Lapped worker: workers take scratch buffers from a ring in turn, and assume that a buffer is free
// again when its turn comes. It is not if one worker stalls while the others go round the ring.
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WORKERS = 100, BUFFERS = 64 };

struct scratch {
  pthread_mutex_t lock;
  char text[16];
};

static bool fixed;
static struct scratch ring[BUFFERS];
static atomic_int turn;
static int requests[WORKERS];

static void* work(void* argument) {
  const int* request = argument;
  struct scratch* scratch = &ring[turn++ % BUFFERS];
  if (fixed) pthread_mutex_lock(&scratch->lock);
  snprintf(scratch->text, sizeof scratch->text, "%d", *request);
  int reply = atoi(scratch->text);
  if (fixed) pthread_mutex_unlock(&scratch->lock);
  assert(reply == *request);
  return NULL;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  for (int i = 0; i < BUFFERS; i++) pthread_mutex_init(&ring[i].lock, NULL);
  pthread_t workers[WORKERS];
  for (int i = 0; i < WORKERS; i++) {
    requests[i] = 1000 + i;
    pthread_create(&workers[i], NULL, work, &requests[i]);
  }
  for (int i = 0; i < WORKERS; i++) pthread_join(workers[i], NULL);
  return 0;
}
