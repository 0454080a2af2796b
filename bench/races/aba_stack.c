// ABA: a lock-free free list compares only the index of its top, so a delayed pop installs a
// successor that is in use. The fix adds a version to the top.
#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

enum { THREADS = 3, ROUNDS = 100, BUFFERS = 2 * THREADS, NONE = BUFFERS };

static bool fixed;
static _Atomic uint64_t top;  // the index is in the low half
static _Atomic uint32_t next[BUFFERS];
static atomic_bool in_use[BUFFERS];

static uint64_t new_top(uint64_t old, uint32_t index) {
  return fixed ? ((old >> 32) + 1) << 32 | index : index;
}

static uint32_t acquire(void) {
  uint64_t old = top;
  do {
    assert((uint32_t)old != NONE);
  } while (!atomic_compare_exchange_weak(&top, &old, new_top(old, next[(uint32_t)old])));
  bool was_in_use = atomic_exchange(&in_use[(uint32_t)old], true);
  assert(!was_in_use);
  return (uint32_t)old;
}

static void release(uint32_t index) {
  in_use[index] = false;
  uint64_t old = top;
  do {
    next[index] = (uint32_t)old;
  } while (!atomic_compare_exchange_weak(&top, &old, new_top(old, index)));
}

static void* work(void* unused) {
  for (int i = 0; i < ROUNDS; i++) {
    uint32_t request = acquire();
    uint32_t reply = acquire();
    release(request);
    release(reply);
  }
  return unused;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  for (int i = 0; i < BUFFERS; i++) next[i] = i + 1;
  pthread_t threads[THREADS];
  for (int i = 0; i < THREADS; i++) pthread_create(&threads[i], NULL, work, NULL);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  for (int i = 0; i < BUFFERS; i++) acquire();
  return 0;
}
