// Two last workers: a worker counts itself out, and then reads the count again to see whether it
// was the last. If another one reads it late, both merge the subtotals.
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

enum { WORKERS = 16, SHARE = 100, NUMBERS = WORKERS * SHARE };

static bool fixed;
static int subtotals[WORKERS];
static atomic_int running = WORKERS, total;

static bool is_last_to_leave(void) {
  if (fixed) return --running == 0;
  running--;
  return running == 0;
}

static void* work(void* argument) {
  int* subtotal = argument;
  int first = (int)(subtotal - subtotals) * SHARE;
  for (int number = first; number < first + SHARE; number++) *subtotal += number;
  if (is_last_to_leave()) {
    for (int i = 0; i < WORKERS; i++) total += subtotals[i];
  }
  return NULL;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  pthread_t workers[WORKERS];
  for (int i = 0; i < WORKERS; i++) pthread_create(&workers[i], NULL, work, &subtotals[i]);
  for (int i = 0; i < WORKERS; i++) pthread_join(workers[i], NULL);
  assert(total == NUMBERS * (NUMBERS - 1) / 2);
  return 0;
}
