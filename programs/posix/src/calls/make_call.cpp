#include "calls/make_call.hpp"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>

#include "calls/call.hpp"
#include "calls/row.hpp"

namespace piccolo::posix {
namespace {

// Calls whose results are the same in each run, and that change only the memory of the program.
bool is_part_of_linking(const CpuState& cpu) noexcept {
  constexpr std::array known{
      SYS_access,          SYS_arch_prctl,      SYS_brk,        SYS_close,    SYS_fstat,
      SYS_getcwd,          SYS_getrlimit,       SYS_lseek,      SYS_madvise,  SYS_mmap,
      SYS_mprotect,        SYS_munmap,          SYS_newfstatat, SYS_open,     SYS_openat,
      SYS_pread64,         SYS_prlimit64,       SYS_read,       SYS_readlink, SYS_rseq,
      SYS_set_robust_list, SYS_set_tid_address, SYS_stat};
  return std::ranges::find(known, static_cast<int>(cpu.rax)) != known.end();
}

// The same for a call that is part of linking, but may use what the program shares with others: an
// inherited descriptor, or memory.
bool uses_only_its_own(const Process& process, const CpuState& cpu) noexcept {
  constexpr std::array with_descriptor{SYS_close,  SYS_fstat,   SYS_lseek, SYS_newfstatat,
                                       SYS_openat, SYS_pread64, SYS_read};
  const auto is_own = [&](std::uint64_t argument) {
    const auto descriptor = static_cast<int>(argument);
    return !std::ranges::binary_search(process.link_inputs.descriptors, descriptor);
  };
  if (cpu.rax == SYS_mmap)
    return (cpu.r10 & MAP_ANONYMOUS) != 0 ? (cpu.r10 & MAP_SHARED) == 0 : is_own(cpu.r8);
  return std::ranges::find(with_descriptor, static_cast<int>(cpu.rax)) == with_descriptor.end() ||
         is_own(cpu.rdi);
}

}  // namespace

bool is_repeated_after_signal(std::uint64_t number) noexcept {
  const Row* const row = find_row(number);
  return row == nullptr || row->restarts;
}

SysResult make_call(Process& process, Thread& thread) {
  const CpuState& cpu = thread.cpu;
  const Registers registers{cpu.rdi, cpu.rsi, cpu.rdx, cpu.r10, cpu.r8, cpu.r9};
  const Call call{process, thread};
  const Row* const row = find_row(cpu.rax);
  if (row == nullptr) return call.refuse(ENOSYS);
  if (row->invoke == nullptr) return call.refuse(row->error);
  const bool is_of_linker = process.is_linking() && cpu.rax != end_of_linking;
  if (is_of_linker && !(is_part_of_linking(cpu) && uses_only_its_own(process, cpu)))
    process.can_be_prepared = false;
  const SysResult result = row->invoke(call, registers);
  const bool takes_time = result == call_waits || result == call_continues;
  if (is_of_linker && takes_time) process.can_be_prepared = false;
  return result;
}

}  // namespace piccolo::posix
