// Code that tells the loader little about itself, and data that looks like code. The argument says
// what to write.

#include <x86intrin.h>

#include <cstdint>
#include <cstdio>
#include <string_view>

extern "C" {
int far_call();
std::uint64_t call_in_constant();
std::uint64_t other_register();
const std::uint8_t* data_after_return();
const std::uint8_t* data_after_call();
extern const std::uint8_t data_between_functions[];
extern const std::uint8_t skipped_data[];
void trap_before_prefix();
int pauses_before_padding();
void pause_before_traps();
extern const std::uint8_t padded_pause[];
// These return the low half of the time stamp counter.
std::uint32_t stamp_before_stc();
std::uint32_t stamp_with_symbol();
std::uint32_t stamp_only_called();
std::uint32_t stamp_in_case();
std::uint32_t stamp_in_cold_part();
std::uint32_t stamp_in_go();
}

asm(R"(
.pushsection .text
.macro looks_like_code
  .byte 0x0f, 0xae, 0xe8, 0x0f, 0x31, 0x0f, 0x01, 0xf9, 0x0f, 0xc7, 0xf0
  .byte 0xb8, 39, 0, 0, 0, 0x0f, 0x05, 0xc3
.endm

  .skip 130, 0x90
pauses_before_padding:
  .cfi_startproc
  xor %eax, %eax
padded_pause:
  pause
  inc %eax
  cmp $200, %eax
  jne padded_pause
  ret
  .cfi_endproc
  .skip 7, 0xcc
  .skip 130, 0x90
pause_before_traps:
  .cfi_startproc
  pause
  mov %eax, %ebx  # ends with the byte of `ret`
  .skip 7, 0xcc
  ud2
  .cfi_endproc
  .skip 130, 0x90

.Lfar_target:
  mov $42, %eax
  ret
  .skip 0x38f003 - 5 - (. - .Lfar_target), 0xcc
far_call:
  call .Lfar_target  # e8 fd 0f c7 ff
  mov %rax, %rax
  ret

call_in_constant:
  .cfi_startproc
  movabs $0x90050f00000027b8, %rax
  ret
  .cfi_endproc

other_register:
  .cfi_startproc
  mov $39, %eax
  mov $1, %r8d  # 41 b8 01 00 00 00
  syscall
  mov %r8, %rax
  ret
  .cfi_endproc

data_between_functions:
  looks_like_code
.pushsection .data
  .balign 8
  .quad data_between_functions
.popsection

data_after_return:
  .cfi_startproc
  lea 1f(%rip), %rax
  pop %rcx
  jmp *%rcx
1:
  looks_like_code
  .cfi_endproc

data_after_call:
  .cfi_startproc
  call 1f
  looks_like_code
1:
  pop %rax
  ret
  .cfi_endproc

  .cfi_startproc
  jmp 1f
skipped_data:
  looks_like_code
1:
  ret
  .cfi_endproc

trap_before_prefix:
  .cfi_startproc
  ud2
  cld
  ret
  .cfi_endproc

stamp_before_stc:
  .cfi_startproc
  mov $7, %ecx
  rdtsc
  stc
  lea -7(%rax, %rcx), %eax
  ret
  .cfi_endproc

stamp_in_case:
  .cfi_startproc
  lea stamp_in_case(%rip), %rax
  add $1f - stamp_in_case, %rax
  jmp *%rax
1:
  rdtsc
  ret
  .cfi_endproc

stamp_in_cold_part:
  .cfi_startproc
  {disp32} jmp 1f
  .cfi_endproc
  .cfi_startproc
  ud2
1:
  rdtsc
  ret
  .cfi_endproc

stamp_only_called:
  rdtsc
  ret

stamp_in_go:
  rdtsc
  ret
.Lend_of_go:

.type stamp_with_symbol, @function
stamp_with_symbol:
  rdtsc
  ret

# The table of Go 1.20, with one function.
.section .gopclntab, "aw"
.balign 8
  .long 0xfffffff1
  .byte 0, 0, 1, 8
  .quad 1, 0, stamp_in_go, 0, 0, 0, 0, 72
  .long 0, 0, .Lend_of_go - stamp_in_go, 0
.popsection
)");

namespace {

void show_bytes(const std::uint8_t* data) {
  for (int i = 0; i < 19; ++i) std::printf("%02x", data[i]);
  std::printf("\n");
}

// No instruction has the address of the function as its target.
std::uint32_t call_indirectly(std::uint32_t (*function)()) {
  asm volatile("" : "+r"(function));
  return function();
}

[[gnu::noinline]] std::uint32_t stamp_in_handler() {
  try {
    throw 1;
  } catch (int) {
    return static_cast<std::uint32_t>(__rdtsc());
  }
}

}  // namespace

int main(int count, char** words) {
  const std::string_view name = count > 1 ? words[1] : "";
  if (name == "instructions")
    std::printf("%d %lx %lu\n", far_call(), call_in_constant(), other_register());
  if (name == "data") {
    for (const std::uint8_t* const data :
         {data_after_return(), data_after_call(), &data_between_functions[0], &skipped_data[0]}) {
      show_bytes(data);
    }
  }
  if (name == "stamps") {
    // Each reading is later than the one before, and compilers order arguments differently.
    std::printf("%x ", stamp_before_stc());
    std::printf("%x ", stamp_only_called());
    std::printf("%x ", stamp_in_case());
    std::printf("%x ", stamp_in_cold_part());
    std::printf("%x ", stamp_in_handler());
    std::printf("%x\n", call_indirectly(&stamp_in_go));
  }
  if (name == "symbol") std::printf("%x\n", call_indirectly(&stamp_with_symbol));
  if (name == "pause") std::printf("%d %x\n", pauses_before_padding(), padded_pause[0]);
  if (name == "traps") pause_before_traps();
  if (name == "trap") trap_before_prefix();
  return 0;
}
