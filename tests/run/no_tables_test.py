"""Programs without unwind tables and symbols are tested like others, or the campaign says that they are not."""

import random
import re
import subprocess
from pathlib import Path

from support import main
from workspace import GCC, RunTest

STRESS = ["stress", "--strict", "--shard", "none", "--jobs", "1", "--max-failures", "1"]
RACE = """
#include <pthread.h>
static void increment(int* total) {
  const int seen = *total;
  __asm__ volatile("" ::: "memory");  // or the update would be one instruction
  *total = seen + 1;
}
static void* add(void* total) { increment(total); return 0; }
int main(void) {
  int total = 0;
  pthread_t a, b;
  pthread_create(&a, 0, add, &total);
  pthread_create(&b, 0, add, &total);
  pthread_join(a, 0);
  pthread_join(b, 0);
  return total != 2;
}
"""
STAMPS = """
#include <stdio.h>
#define STAMP __builtin_ia32_rdtsc()
static long in_table(void) { return STAMP; }
long (*volatile table[])(void) = {in_table};
static long in_constructor;
__attribute__((constructor)) static void construct(void) { in_constructor = STAMP; }
__attribute__((noipa)) static long in_case(int n) {
  switch (n) {
    case 0: return puts("a");
    case 1: return STAMP;
    case 2: return getchar();
    case 3: return putchar(n);
    case 4: return fflush(0);
    case 5: return 7;
    default: return 0;
  }
}
int main(int count, char** words) { printf("stamps %ld %ld %ld\\n", in_constructor, table[0](), in_case(count)); }
"""
DATA = """
#include <string.h>
asm(".pushsection .text; in_code: .incbin \\"data\\"; .section .rodata; in_data: .incbin \\"data\\"; data_end: .popsection");
extern const char in_code[], in_data[], data_end[];
int main(void) { return memcmp(in_code, in_data, data_end - in_data) != 0; }
"""
CONSTANTS = """
asm(".text; .p2align 4; before: .byte 15, 49, 1, 2, 15, 49, 1, 2; .type load, @function;"
    "load: mov before(%rip), %rax; xor after(%rip), %rax; ret; after: .byte 15, 49, 1, 2, 1, 2, 0x90, 0xc3");
long load(void);
int main(void) { return load() != (0x0201310f0201310f ^ 0xc39002010201310f); }
"""
TEMPLATE = """
asm(".text; code: rdtsc; ret");
extern const char code[];
const char* volatile pointer = code;
int main(void) { return *pointer != 15; }
"""
COPIES = """
#include <pthread.h>
#include <string.h>
#include <sys/mman.h>
asm(".text; .p2align 4; code: incl (%rdi); rdtsc; pause; mov $39, %eax; syscall; ret; .nops 10");
extern const char code[];
const char* volatile pointer = code;
static void* run_a_copy(void* count) {
  void* page = mmap(0, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return ((void* (*)(void*))memcpy(page, pointer, 24))(count);
}
int main(void) {
  int a = 0, b = 0;
  pthread_t other;
  pthread_create(&other, 0, run_a_copy, &a);
  run_a_copy(&b);
  pthread_join(other, 0);
  return a + b != 2;
}
"""
COMPILERS = ([GCC], [GCC, "-O0"], [GCC, "-fno-pie", "-no-pie"], [GCC, "-static"], ["musl-gcc", "-static"])


def build(source, compiler=GCC, *options):
    subprocess.run([compiler, "-O2", "-s", "-pthread", "-fno-asynchronous-unwind-tables", *options, "-xc", "-", "-o", "subject"],
                   input=source, text=True, check=True)
    return "./subject"


class NoTables(RunTest):
    def test_a_lost_update_is_found(self):
        for compiler in COMPILERS:
            with self.subTest(compiler):
                self.expect(1, [*STRESS, "--seeds", "1..1000", "--", build(RACE, *compiler)], "failed `test succeeds`")

    def test_its_fix_passes(self):
        fixed = RACE.replace("increment(total)", "__sync_fetch_and_add((int*)total, 1)")
        for compiler in COMPILERS:
            with self.subTest(compiler):
                self.expect(0, [*STRESS, "--seeds", "1..40", "--check", "all", "--", build(fixed, *compiler)])

    def test_code_without_a_direct_call_has_the_simulated_time(self):
        for compiler in COMPILERS:
            with self.subTest(compiler):
                words = ["stress", "replay", "1", "--", build(STAMPS, *compiler)]
                first, second = (re.search(r"stamps .*", self.expect(0, words))[0] for _ in range(2))
                self.assertEqual(first, second)

    def test_unknown_bytes_are_unchanged_and_reported(self):
        numbers = random.Random(1)
        rdtsc = b"\x0f\x31"
        Path("data").write_bytes(b"".join(numbers.randbytes(numbers.randrange(60)) + rdtsc for _ in range(10_000)))
        words = ["--seeds", "1..10", "--", build(DATA)]
        warning = "99 % of the code of `subject` cannot be decoded"
        self.assertNotIn(" runs)", self.expect(0, ["stress", "--shard", "none", *words], "all 10 seeds passed", warning))
        self.expect(6, [*STRESS, *words], warning)
        build(DATA.replace("extern", '__attribute__((visibility("hidden"))) extern'), GCC, "-shared", "-fPIC")
        library = Path("subject").rename("plugin").resolve()
        loads = f'#include <dlfcn.h>\nint main(void) {{ return !dlopen("{library}", RTLD_NOW); }}'
        self.expect(6, [*STRESS, "--seeds", "1..10", "--", build(loads)], "of the code of `plugin` cannot be decoded")

    def test_a_template_in_a_program_with_tables_is_unchanged(self):
        self.expect(0, ["stress", "replay", "1", "--", build(TEMPLATE, GCC, "-fasynchronous-unwind-tables")])

    def test_copies_of_a_template_run(self):
        for compiler in COMPILERS:
            with self.subTest(compiler):
                subprocess.run([build(COPIES, *compiler)], check=True)
                self.expect(0, [*STRESS, "--seeds", "1..100", "--", "./subject"])

    def test_constants_beside_a_function_are_unchanged(self):
        for compiler in COMPILERS:
            with self.subTest(compiler):
                self.expect(0, ["stress", "replay", "1", "--", build(CONSTANTS, *compiler)])


if __name__ == "__main__":
    main()
