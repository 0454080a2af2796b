// Instructions that the simulation replaces, and bytes that only look like them.

#include <x86intrin.h>

#include <cstdint>

#include "subject.hpp"

// These have no unwind tables, as the functions of Go.
extern "C" std::uint32_t time_stamp_without_tables();
extern "C" long distance_without_tables();

// 14,577 bytes back are 0f c7 ff ff, and 0f c7 ff is the instruction `rdseed %edi`.
asm(R"(
.pushsection .text
time_stamp_without_tables:
  lfence
  rdtsc
  ret
distance_without_tables:
  lea -14577(%rip), %rdx
1:
  lea 1b(%rip), %rax
  sub %rdx, %rax
  ret
.popsection
)");

namespace {

template <std::uint64_t Value>
void show_constant(const char* looks_like) {
  std::uint64_t loaded = 0;
  asm volatile("movabs %1, %0" : "=r"(loaded) : "n"(Value));
  std::printf("%s: %lx\n", looks_like, loaded);
}

}  // namespace

void time_stamps() {
  unsigned processor = 0;
  std::uint32_t alone = 0;
  asm volatile("nop\n\trdtsc\n\tnop" : "=a"(alone) : : "rdx");
  std::printf("%llu %llu %u %u\n", __rdtsc(), __rdtscp(&processor), alone,
              time_stamp_without_tables());
}

void random_numbers() {
  std::uint64_t wide = 0;
  std::uint32_t narrow = 0;
  // The second instruction begins with ff, as the last byte of a distance does.
  asm volatile("rdrand %1\n\tinc %1\n\trdseed %0" : "=d"(wide), "=a"(narrow) : : "cc");
  std::printf("%lu %u\n", wide, narrow);
}

// It differs from rdseed only by a prefix.
void processor_number() {
  long number = -1;
  asm volatile("rdpid %0" : "+r"(number));
  show("processor", number);
}

void constants() {
  show("distance", distance_without_tables());
  show_constant<0x20e2c148310f>("rdtsc");
  show_constant<0xf9010f>("rdtscp");
  show_constant<0x90f0c70f>("rdrand");
}

void call_kernel() {
  long result = 39;  // getpid
  asm volatile("xor %%ebx, %%ebx\n\tadd $0, %%rax\n\tsyscall"
               : "+a"(result)
               :
               : "rbx", "rcx", "r11", "memory");
  std::printf("pid %ld\n", result);
}
