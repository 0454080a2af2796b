// The program of the bundles and images. It needs no library, so they stay small. It prints
// `second start` if it finds its file, unless it is built with -DFIXED. Then it sleeps.
static long call(long number, long a, long b, long c) {
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
  return result;
}

void _start(void) {
  enum { write = 1, open = 2, pause = 34, create_new = 0301 };
#ifndef FIXED
  if (call(open, (long)"started", create_new, 0644) < 0) call(write, 1, (long)"second start\n", 13);
#endif
  for (;;) call(pause, 0, 0, 0);
}
