// Release 0.4.0 saves the start of this program, because of its name, its dynamic linker and the
// modules that it opens. It needs no library, so its bundle stays small. Unless it is built with
// -DFIXED, it prints `unlucky` for a quarter of the random numbers of its start. Then it sleeps.
static long call(long number, long a, long b, long c) {
  long result = 0;
  __asm__ volatile("syscall"
                   : "=a"(result)
                   : "a"(number), "D"(a), "S"(b), "d"(c)
                   : "rcx", "r11", "memory");
  return result;
}

void start(void) {
  enum { write = 1, open = 2, pause = 34, getrandom = 318, modules = 40 };
  unsigned char number = 0;
  call(getrandom, (long)&number, 1, 0);
  for (int each = 0; each < modules; ++each) call(open, (long)"/module.py", 0, 0);
#ifndef FIXED
  if (number % 4 == 0) call(write, 1, (long)"unlucky\n", 8);
#endif
  for (;;) call(pause, 0, 0, 0);
}
