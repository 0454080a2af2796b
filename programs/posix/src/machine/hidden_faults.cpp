#include "machine/hidden_faults.hpp"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <atomic>
#include <bit>
#include <cerrno>

namespace piccolo::posix {
namespace {

std::atomic<bool (*)(const PageFault&) noexcept> fault_repair = nullptr;

[[gnu::noinline]] bool try_repair(const PageFault& fault) noexcept {
  const int error = errno;
  const auto repair = fault_repair.load();
  const bool is_repaired = repair != nullptr && repair(fault);
  errno = error;
  return is_repaired;
}

// Where the real kernel has a vsyscall page, the guard stops its calls. This makes them work on
// other machines too.
PICCOLO_SIGNAL_SAFE bool make_vsyscall(greg_t* registers) noexcept {
  const std::uint64_t offset =
      static_cast<std::uint64_t>(registers[REG_RIP]) - 0xffff'ffff'ff60'0000U;
  if (offset != 0 && offset != 0x400 && offset != 0x800) return false;
  registers[REG_RAX] = offset == 0 ? SYS_gettimeofday : offset == 0x400 ? SYS_time : SYS_getcpu;
  registers[REG_RCX] = *std::bit_cast<const greg_t*>(registers[REG_RSP]);
  registers[REG_RSP] += 8;
  registers[REG_RIP] = reinterpret_cast<greg_t>(&piccolo_posix_leave_program);
  return true;
}

}  // namespace

void repair_faults_with(bool (*repair)(const PageFault&) noexcept) noexcept {
  fault_repair = repair;
}

bool hide_fault(greg_t* registers, const CpuState* state) noexcept {
  constexpr greg_t page_fault = 14;
  constexpr greg_t of_write = 2;
  constexpr greg_t of_fetch = 16;
  if (state != nullptr && make_vsyscall(registers)) return true;
  if (registers[REG_TRAPNO] != page_fault) return false;
  const greg_t cause = registers[REG_ERR];
  const int data_access = (cause & of_write) != 0 ? PROT_WRITE : PROT_READ;
  const PageFault fault{static_cast<std::uint64_t>(registers[REG_CR2]),
                        (cause & of_fetch) != 0 ? PROT_EXEC : data_access,
                        static_cast<std::uint64_t>(registers[REG_RIP])};
  if (state == nullptr) return try_repair(fault);
  std::uint64_t of_program = 0;
  asm volatile("rdfsbase %0\n\twrfsbase %1"
               : "=&r"(of_program)
               : "r"(state->host_thread_storage)
               : "memory");
  const bool is_repaired = try_repair(fault);
  asm volatile("wrfsbase %0" : : "r"(of_program) : "memory");
  return is_repaired;
}

}  // namespace piccolo::posix
