// Programs for schedules_test.py and processes_test.py, chosen by the first argument. With a second
// argument, a race is fixed. In C, so that they also link with musl.

#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { rounds = 100 };
static int is_fixed, naps;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void run_twice(void* (*work)(void*)) {
  pthread_t threads[2];
  for (int i = 0; i < 2; ++i) pthread_create(&threads[i], NULL, work, NULL);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
}

// ---- races ----

static volatile long total;

// Keeps gcc from merging a read and a write into one instruction, which no preemption can split.
#define opaque(value) ({ long copy = (value); __asm__("" : "+r"(copy)); copy; })

static void* add(void* unused) {
  clock_gettime(CLOCK_MONOTONIC, &(struct timespec){});  // an explanation must go on after it
  for (int i = 0; i < rounds; ++i) {
    if (is_fixed) pthread_mutex_lock(&mutex);
    const long seen = total;   // reads
    total = opaque(seen) + 1;  // writes
    if (is_fixed) pthread_mutex_unlock(&mutex);
  }
  return unused;
}

static int plain(void) {
  run_twice(add);
  return total != 2 * rounds;
}

// It only shows while all workers are between their two stores.
static volatile int is_filled, page_size, has_seen_gap;

static void* fill(void* unused) {
  is_filled = 1;
  page_size = 4096;
  return unused;
}

static void* read_filled(void* unused) {
  has_seen_gap = is_filled && page_size == 0;
  return unused;
}

static int all_workers(void) {
  enum { workers = 24 };
  pthread_t threads[workers + 1];
  for (int i = 0; i <= workers; ++i) pthread_create(&threads[i], NULL, i < workers ? fill : read_filled, NULL);
  for (int i = 0; i <= workers; ++i) pthread_join(threads[i], NULL);
  return has_seen_gap;
}

static void* add_in_two_sections(void* unused) {
  for (int i = 0; i < rounds; ++i) {
    pthread_mutex_lock(&mutex);
    const long seen = total;
    if (!is_fixed) pthread_mutex_unlock(&mutex), pthread_mutex_lock(&mutex);
    total = seen + 1;
    pthread_mutex_unlock(&mutex);
    if (naps) usleep(100);
  }
  return unused;
}

static int sections(void) {
  run_twice(add_in_two_sections);
  return total != 2 * rounds;
}

static int processes(void) {
  volatile long* const shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  const pid_t child = fork();
  for (int i = 0; i < rounds; ++i) {
    if (is_fixed) __atomic_fetch_add(shared, 1, __ATOMIC_SEQ_CST);
    if (!is_fixed) *shared = opaque(*shared) + 1;
  }
  if (child == 0) _exit(0);
  wait(NULL);
  return *shared != 2 * rounds;
}

static volatile sig_atomic_t has_signal;

static void note_signal(int signal) { has_signal = signal; }

// The signal can come between the check and the wait.
static int lost_signal(void) {
  sigset_t blocked, none;
  sigemptyset(&none), sigemptyset(&blocked), sigaddset(&blocked, SIGUSR1);
  signal(SIGUSR1, note_signal);
  if (is_fixed) sigprocmask(SIG_BLOCK, &blocked, NULL);
  if (fork() == 0) _exit(kill(getppid(), SIGUSR1));
  if (!has_signal) sigsuspend(&none);
  return 0;
}

static void* lock_forever(void* unused) {
  pthread_mutex_lock(&mutex);
  return unused;
}

static int deadlock(void) {
  signal(SIGINT, note_signal);
  run_twice(lock_forever);
  return 0;
}

// ---- loops ----

static atomic_int stop;
static atomic_long atomic_count;
static volatile int narrow_count;

static void* count_atomically(void* unused) {
  while (!stop) ++atomic_count;
  return unused;
}

static void* count_in_memory(void* unused) {
  while (!stop) narrow_count = narrow_count + 1;
  return unused;
}

// As MongoDB does while a new primary drains its log.
static void* count_among_copies(void* unused) {
  static volatile long wide_count;
  static volatile long __attribute__((vector_size(16))) from, to;
  while (!stop) {
    wide_count = wide_count + 2;
    to = from;
  }
  printf("%ld %ld\n", wide_count, to[0]);
  return unused;
}

__attribute__((noinline, aligned(64))) static int add_and_read(int* to) {
  __atomic_fetch_add(to, 3, __ATOMIC_SEQ_CST);
  return *(volatile int*)to;
}

// As .NET does with its stubs.
static void* run_copy(void* unused) {
  void* copy = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  memcpy(copy, (void*)add_and_read, 64);
  mprotect(copy, 4096, PROT_READ | PROT_EXEC);
  int sum = 0;
  if (((int (*)(int*))copy)(&sum) != 3) _exit(1);
  return unused;
}

static void* count_in_registers(void* unused) {
  long up = 0, down = 0;
  while (!stop) {
    up += 3, down -= 1;
    __asm__ volatile("" : "+r"(up), "+r"(down));
  }
  printf("%ld %ld\n", up, down);
  return unused;
}

// Its count decides a branch, so nothing proves that it waits.
static void* hash(void* unused) {
  for (unsigned long state = 1; !stop && state != 0;) state = state * 6364136223846793005U + 1;
  return unused;
}

static int stop_later(void* (*work)(void*)) {
  pthread_t threads[2];
  for (int i = 0; i < 2; ++i) pthread_create(&threads[i], NULL, work, NULL);
  usleep(500000);
  stop = 1;
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
  printf("counted %ld %d\n", (long)atomic_count, narrow_count);
  return 0;
}

static long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

// The simulator answers readings into the stack without leaving the program. They must cost and show
// what the others do.
static int read_clocks(const char* place) {
  static struct timespec in_data;
  struct timespec in_stack;
  struct timespec* const time = strcmp(place, "stack") == 0 ? &in_stack : &in_data;
  struct timeval day = {};
  unsigned long sum = 0;
  for (int i = 0; i < 5000; ++i) {
    if (i % 700 == 0) getppid();
    if (i == 3000) usleep(1);
    if (i % 7 == 0) gettimeofday((struct timeval*)time, NULL);
    if (i % 7 == 0) memcpy(&day, time, sizeof day);
    clock_gettime(i % 3 == 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC, time);
    sum = sum * 31 + time->tv_sec + time->tv_nsec + day.tv_usec + (i % 5 == 0 ? __builtin_ia32_rdtsc() : 0);
  }
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, time);
  printf("readings %lu %ld\n", sum, time->tv_nsec);
  return 0;
}

// GCC moves a call of this out of the function, and jumps back from there to just after `rdtsc`.
__attribute__((cold, noinline)) static unsigned no_time_stamp(void) { return puts("cold"); }

__attribute__((optimize("O2"), noinline)) static int cold_time_stamp(void) {
  unsigned time = 0;
  __asm__ volatile(".rept 150; nop; .endr");
  if (is_fixed) time = no_time_stamp();
  else __asm__ volatile("rdtsc" : "=a"(time) : : "rdx");
  page_size = time;
  __asm__ volatile(".rept 150; nop; .endr");
  return 0;
}

extern char __executable_start, etext;
static volatile int is_in_program = -1;

static void note_place(int signal, siginfo_t* info, void* context) {
  const char* const place = (char*)((ucontext_t*)context)->uc_mcontext.gregs[REG_RIP];
  is_in_program = place >= &__executable_start && place < &etext;
}

// Otherwise a handler could not unwind the stack.
static int interrupt_time_stamps(void) {
  sigaction(SIGALRM, &(struct sigaction){.sa_sigaction = note_place, .sa_flags = SA_SIGINFO}, NULL);
  ualarm(1000, 0);
  while (is_in_program < 0) total = __builtin_ia32_rdtsc();
  return !is_in_program;
}

// As Go's race detector does.
static int report_race(void) {
  if (!is_fixed) mmap((void*)0x200000000000, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
  const char* const parts[] = {"==================\n", "WARNING: DATA RACE", "\n", "Write at 0x10 by goroutine 7:\n",
      "  runtime.mapassign()\n      /go/src/runtime/map.go:578 +0x0\n", "  example.org/a.(*T).put()\n      /src/my a/t.go:21 +0x3c\n",
      "\n", "Goroutine 7 (running) created at:\n", "==================\n"};
  for (size_t i = 0; i < sizeof parts / sizeof *parts; ++i) fputs(parts[i], stderr);
  return 0;
}

static int calibrate(void) {
  for (long work = 16; work < 1 << 24; work *= 2) {
    const long before = now();
    for (volatile long i = 0; i < work; i = i + 1) continue;
    if (now() - before >= 1000) return 0;
  }
  return 1;
}

// There is no padding within reach of a short jump.
static void* spin_without_padding(void* unused) {
  long sum = 0, turns = 0;
  for (; !stop; ++turns) __asm__ volatile(".rept 50; add $1, %0; .endr; pause; .rept 50; add $1, %0; .endr" : "+a"(sum));
  if (sum != 100 * turns) abort();
  return unused;
}

// As Erlang's threads do. Each call must take ever more time.
static void* spin_with_calls(void* unused) {
  for (long turns = 0; !stop; ++turns) {
    if (turns > 200000) abort();
    __asm__ volatile("pause");
    getppid();
  }
  return unused;
}

// ---- polling under a lock ----

static pthread_spinlock_t spin_lock;
static pthread_rwlock_t write_lock = PTHREAD_RWLOCK_INITIALIZER;
static pthread_mutex_t inner_mutex = PTHREAD_MUTEX_INITIALIZER;
static char kind_of_lock, inside_lock;  // the first letters of the arguments

// A loop is first parked at its lowest address. This section puts that inside the lock.
__attribute__((noinline, section(".text.unlikely"))) static int read_stop(void) { return stop; }

static void lock(void) {
  if (kind_of_lock == 's') pthread_spin_lock(&spin_lock);
  if (kind_of_lock == 'w') pthread_rwlock_wrlock(&write_lock);
  if (kind_of_lock == 'm' || kind_of_lock == 't') pthread_mutex_lock(&mutex);
  if (kind_of_lock == 't') pthread_mutex_lock(&inner_mutex);
}

static void unlock(void) {
  if (kind_of_lock == 't') pthread_mutex_unlock(&inner_mutex);
  if (kind_of_lock == 'm' || kind_of_lock == 't') pthread_mutex_unlock(&mutex);
  if (kind_of_lock == 'w') pthread_rwlock_unlock(&write_lock);
  if (kind_of_lock == 's') pthread_spin_unlock(&spin_lock);
}

static void* poll_under_lock(void* unused) {
  for (int has_stopped = 0; !has_stopped; unlock()) {
    lock();
    has_stopped = read_stop();
    if (inside_lock == 'c') total = total + 1;
    if (inside_lock == 'y') sched_yield();
    if (inside_lock == 'r') now();
    if (inside_lock == 's') usleep(1000);
  }
  return unused;
}

// The count is in a register that the functions of the mutex save on the stack.
__attribute__((optimize("O2"))) static void* count_in_register(void* unused) {
  register int polls __asm__("rbx") = 0;
  for (int has_stopped = 0; !has_stopped; pthread_mutex_unlock(&mutex)) {
    __asm__ volatile("add $1, %0" : "+r"(polls));
    pthread_mutex_lock(&mutex);
    has_stopped = stop;
  }
  return unused;
}

static int stop_polling(const char* kind, const char* inside) {
  kind_of_lock = kind[0];
  inside_lock = inside[0];
  pthread_spin_init(&spin_lock, PTHREAD_PROCESS_PRIVATE);
  pthread_t threads[2];
  const int pollers = kind_of_lock == 'w' ? 2 : 1;
  for (int i = 0; i < pollers; ++i)
    pthread_create(&threads[i], NULL, inside_lock == 'l' ? count_in_register : poll_under_lock, NULL);
  usleep(1000);
  const long before = now();
  lock();
  stop = strcmp(inside, "yield-forever") != 0;
  unlock();
  for (int i = 0; i < pollers; ++i) pthread_join(threads[i], NULL);
  return now() - before > 1000000000;
}

// ---- instructions at breakpoints ----

long operand[2] __attribute__((aligned(16))) = {3, 4};
int (*pointer_to_call)(void) = getpid;
static void* volatile fault_at;
static volatile int wrong_faults;

// Skips the instruction, which has six bytes.
static void skip_fault(int signal, siginfo_t* info, void* context) {
  greg_t* const registers = ((ucontext_t*)context)->uc_mcontext.gregs;
  wrong_faults += (void*)registers[REG_RIP] != fault_at || registers[REG_RBX] != 11 ||
                  (signal == SIGFPE && info->si_addr != fault_at);
  registers[REG_RIP] = (greg_t)fault_at + 6;
}

// Most forms in which code reaches memory. Each must do the same after a breakpoint.
static int use_instructions(void) {
  static const long constant = 5;
  const struct sigaction action = {.sa_sigaction = skip_fault, .sa_flags = SA_SIGINFO};
  sigaction(SIGSEGV, &action, NULL);
  sigaction(SIGFPE, &action, NULL);
  pthread_t rival;
  pthread_create(&rival, NULL, (void* (*)(void*))pause, NULL);
  long b = 1, s = 2, d = 3, a = 0, high = 0;
  __asm__ volatile("add operand(%%rip), %0; add operand(%%rip), %1; add operand(%%rip), %2; add operand(%%rip), %%bh\n"
                   "vmovq operand+8(%%rip), %%xmm0; vpaddq operand(%%rip), %%xmm0, %%xmm9; vmovq %%xmm9, %3\n"
                   ".byte 0x49, 0x03, 0x05; .long operand - . - 4; lock addq $1, operand(%%rip)"
                   : "+b"(b), "+S"(s), "+D"(d), "+a"(a) : : "xmm0", "xmm9", "memory", "cc");
  if (b != 0x304 || s != 5 || d != 6 || a != 10) return 1;
  a = high = 4;
  __asm__ volatile("lock cmpxchg16b operand(%%rip)" : "+a"(a), "+d"(high) : "b"(0L), "c"(8L) : "memory", "cc");
  if (operand[0] != 0 || operand[1] != 8) return 2;
  __asm__ volatile("lea 1f(%%rip), %%rax; mov %%rax, %0; 1: divl operand(%%rip)\n"
                   "lea 2f(%%rip), %%rax; mov %%rax, %0; 2: mov %%eax, %2"
                   : "=m"(fault_at) : "b"(11L), "m"(constant) : "rax", "rdx", "memory", "cc");
  __asm__ volatile("call *pointer_to_call(%%rip)" : "=a"(a) : : "rcx", "r11", "memory", "cc");
  return wrong_faults != 0 ? 3 : (int)a != getpid() ? 4 : 0;
}

// ---- processes ----

static int reserve(void) {
  int usable = 0;
  for (unsigned long tebibytes = 1; tebibytes < 128; ++tebibytes) {
    char* const at = mmap((void*)(tebibytes << 40), 1 << 30, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
    if (at == MAP_FAILED && errno == EEXIST) continue;
    if (at == MAP_FAILED || mprotect(at, 1 << 21, PROT_READ | PROT_WRITE) != 0) return 1;
    usable += ++*at;
  }
  return usable < 32;
}

static int raise_signal(void) {
  signal(SIGUSR1, note_signal);
  raise(SIGUSR1);
  return has_signal != SIGUSR1;
}

int main(int count, char** words) {
  const char* const name = words[1];
  is_fixed = count > 2;
  if (strcmp(name, "plain") == 0) return plain();
  if (strcmp(name, "sections") == 0) return sections();
  if (strcmp(name, "all-workers") == 0) return all_workers();
  if (strcmp(name, "sleepers") == 0) return naps = 1, sections();
  if (strcmp(name, "processes") == 0) return processes();
  if (strcmp(name, "lost-signal") == 0) return lost_signal();
  if (strcmp(name, "deadlock") == 0) return deadlock();
  if (strcmp(name, "count-atomically") == 0) return stop_later(count_atomically);
  if (strcmp(name, "count-in-memory") == 0) return stop_later(count_in_memory);
  if (strcmp(name, "count-among-copies") == 0) return stop_later(count_among_copies);
  if (strcmp(name, "count-in-registers") == 0) return stop_later(count_in_registers);
  if (strcmp(name, "copy-code") == 0) return stop_later(run_copy);
  if (strcmp(name, "hash") == 0) return stop_later(hash);
  if (strcmp(name, "spin") == 0) return stop_later(spin_without_padding);
  if (strcmp(name, "spin-with-calls") == 0) return stop_later(spin_with_calls);
  if (strcmp(name, "poll") == 0) return stop_polling(words[2], words[3]);
  if (strcmp(name, "calibrate") == 0) return calibrate();
  if (strcmp(name, "read-clocks") == 0) return read_clocks(words[2]);
  if (strcmp(name, "cold-time-stamp") == 0) return cold_time_stamp();
  if (strcmp(name, "interrupt-time-stamps") == 0) return interrupt_time_stamps();
  if (strcmp(name, "report-race") == 0) return report_race();
  if (strcmp(name, "use-instructions") == 0) return use_instructions();
  if (strcmp(name, "reserve") == 0) return reserve();
  if (strcmp(name, "raise") == 0) return raise_signal();
  return 2;
}
