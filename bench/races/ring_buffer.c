// Early publication: the producer of a ring buffer advances the head before it fills the slot.
#include <assert.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <string.h>

enum { SLOTS = 16, MESSAGES = 100 };

struct message {
  unsigned sequence;
  unsigned payload;
};

static bool fixed;
static struct message slots[SLOTS];
static atomic_uint head, tail;

static bool try_push(struct message message) {
  if (head - tail == SLOTS) return false;
  if (fixed) {
    slots[head % SLOTS] = message;
    head++;
  } else {
    slots[head++ % SLOTS] = message;
  }
  return true;
}

static bool try_pop(struct message* message) {
  if (head == tail) return false;
  *message = slots[tail % SLOTS];
  tail++;
  return true;
}

static void* produce(void* unused) {
  for (unsigned i = 1; i <= MESSAGES; i++) {
    while (!try_push((struct message){i, i * i})) sched_yield();
  }
  return unused;
}

int main(int argc, char** argv) {
  fixed = argc > 1 && strcmp(argv[1], "fixed") == 0;
  pthread_t producer;
  pthread_create(&producer, NULL, produce, NULL);
  for (unsigned i = 1; i <= MESSAGES; i++) {
    struct message message;
    while (!try_pop(&message)) sched_yield();
    assert(message.sequence == i && message.payload == i * i);
  }
  pthread_join(producer, NULL);
  return 0;
}
