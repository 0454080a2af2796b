// prctl(2) and arch_prctl(2).

#include <linux/capability.h>
#include <linux/securebits.h>

#include <array>
#include <cerrno>
#include <optional>
#include <string>
#include <utility>

#include "calls/process/processes.hpp"
#include "process/failed_assertion.hpp"

namespace piccolo::posix {
namespace {

struct PrctlArguments {
  std::uint64_t first = 0;
  std::uint64_t second = 0;
  std::uint64_t third = 0;
  std::uint64_t fourth = 0;

  // Whether all but so many are 0.
  bool has_only(int count) const noexcept {
    return (count > 0 || first == 0) && (count > 1 || second == 0) && third == 0 && fourth == 0;
  }
};

SysResult set_thread_name(const Call& call, std::uint64_t address) {
  std::string name;
  while (name.size() < Thread::longest_name) {
    const auto letter = call.process.read_value<char>(address + name.size());
    if (!letter) return -EFAULT;
    if (*letter == '\0') break;
    name += *letter;
  }
  call.thread.name = name;
  return 0;
}

SysResult get_thread_name(const Call& call, std::uint64_t address) {
  std::array<char, Thread::longest_name + 1> name{};
  call.thread.name.copy(name.data(), Thread::longest_name);
  return call.write(GuestPtr<decltype(name)>{address}, name);
}

SysResult set_switch(bool& target, std::uint64_t value) noexcept {
  if (value > 1) return -EINVAL;
  target = value == 1;
  return 0;
}

SysResult set_machine_check_policy(ThreadOptions& options, const PrctlArguments& given) noexcept {
  const bool clears = given.first == PR_MCE_KILL_CLEAR && given.has_only(1);
  const bool sets = given.first == PR_MCE_KILL_SET && given.second <= PR_MCE_KILL_DEFAULT;
  if (!given.has_only(2) || !(clears || sets)) return -EINVAL;
  options.machine_check_policy = clears ? PR_MCE_KILL_DEFAULT : static_cast<int>(given.second);
  return 0;
}

SysResult ambient_capabilities(Credentials& own, const PrctlArguments& given) noexcept {
  if (given.first == PR_CAP_AMBIENT_CLEAR_ALL) {
    if (!given.has_only(1)) return -EINVAL;
    own.ambient = 0;
    return 0;
  }
  if (given.second > last_capability || !given.has_only(2)) return -EINVAL;
  const CapabilitySet one = capability_set(given.second);
  switch (given.first) {
    case PR_CAP_AMBIENT_IS_SET:
      return (own.ambient & one) != 0 ? 1 : 0;
    case PR_CAP_AMBIENT_LOWER:
      own.ambient &= ~one;
      return 0;
    case PR_CAP_AMBIENT_RAISE:
      if ((own.permitted & own.inheritable & one) == 0 ||
          (own.secure_bits & SECBIT_NO_CAP_AMBIENT_RAISE) != 0)
        return -EPERM;
      own.ambient |= one;
      return 0;
    default:
      return -EINVAL;
  }
}

// Empty if it does not concern capabilities.
std::optional<SysResult> capability_option(const Call& call, int option,
                                           const PrctlArguments& given) {
  constexpr std::uint64_t lock_bits = 0xaa;  // each is above the secure bit that it locks
  constexpr std::uint64_t keep_bit = SECBIT_KEEP_CAPS;
  Credentials& own = call.process.credentials();
  bool& keeps = call.thread.options.keeps_capabilities;
  const std::uint64_t bits = own.secure_bits | (keeps ? keep_bit : 0);
  const std::uint64_t locked = (bits & lock_bits) | (bits & lock_bits) >> 1U;
  switch (option) {
    case PR_CAPBSET_READ:
      if (given.first > last_capability) return -EINVAL;
      return (own.bounding & capability_set(given.first)) != 0 ? 1 : 0;
    case PR_CAPBSET_DROP:
      if (!own.can(CAP_SETPCAP)) return -EPERM;
      if (given.first > last_capability) return -EINVAL;
      own.bounding &= ~capability_set(given.first);
      return 0;
    case PR_CAP_AMBIENT:
      return ambient_capabilities(own, given);
    case PR_SET_KEEPCAPS:
      return given.first <= 1 && (locked & keep_bit) != 0 ? -EPERM : set_switch(keeps, given.first);
    case PR_GET_KEEPCAPS:
      return keeps ? 1 : 0;
    case PR_SET_SECUREBITS:
      if (!own.can(CAP_SETPCAP) || given.first > UINT8_MAX || ((given.first ^ bits) & locked) != 0)
        return -EPERM;
      own.secure_bits = static_cast<std::uint32_t>(given.first & ~keep_bit);
      keeps = (given.first & keep_bit) != 0;
      return 0;
    case PR_GET_SECUREBITS:
      return static_cast<SysResult>(bits);
    default:
      return std::nullopt;
  }
}

// Empty if the answer depends on the process.
std::optional<SysResult> constant_option(const Call& call, int option,
                                         const PrctlArguments& given) {
  switch (option) {
    case PR_GET_TIMING:
    case PR_GET_SECCOMP:
    case PR_TASK_PERF_EVENTS_DISABLE:  // no counter can exist
    case PR_TASK_PERF_EVENTS_ENABLE:
      return 0;
    case PR_SET_TIMING:
      return given.first == PR_TIMING_STATISTICAL ? 0 : -EINVAL;
    case PR_SET_MM:
    case PR_SET_IO_FLUSHER:
    case PR_GET_IO_FLUSHER:
      return -EPERM;
    case PR_GET_TSC:
      return call.write(GuestPtr<int>{given.first}, PR_TSC_ENABLE);
    case PR_SET_TSC:
      if (given.first == PR_TSC_SIGSEGV) return call.refuse(EINVAL, "PR_TSC_SIGSEGV");
      return given.first == PR_TSC_ENABLE ? 0 : -EINVAL;
    case PR_GET_SPECULATION_CTRL:
      if (!given.has_only(1)) return -EINVAL;
      return given.first <= PR_SPEC_L1D_FLUSH ? PR_SPEC_NOT_AFFECTED : -ENODEV;
    case PR_SET_SPECULATION_CTRL:
      if (!given.has_only(2)) return -EINVAL;
      return given.first <= PR_SPEC_L1D_FLUSH ? -ENXIO : -ENODEV;
    case PR_SET_SECCOMP:
      return call.refuse(EINVAL, "PR_SET_SECCOMP");
    case PR_SET_SYSCALL_USER_DISPATCH:
      if (given.first == PR_SYS_DISPATCH_ON) return call.refuse(EINVAL, "PR_SYS_DISPATCH_ON");
      return given.has_only(0) ? 0 : -EINVAL;
    case PR_SET_VMA:  // as on a kernel without CONFIG_ANON_VMA_NAME, such as Debian's
      return -EINVAL;
    default:
      return std::nullopt;
  }
}

SysResult report_assertion(const Call& call, const PrctlArguments& given) {
  constexpr std::size_t bytes_max = 64 << 10;
  const auto text = call.string(GuestString{given.first}, bytes_max);
  auto cause = call.string(GuestString{given.second}, bytes_max);
  if (!text || !cause) return -EINVAL;
  fail_as_assertion(call.process, call.thread, *text, std::move(*cause));
}

// Empty if it is no option of the thread.
std::optional<SysResult> thread_option(const Call& call, int option, const PrctlArguments& given) {
  ThreadOptions& options = call.thread.options;
  switch (option) {
    case failed_assertion_option:
      return report_assertion(call, given);
    case PR_SET_NAME:
      return set_thread_name(call, given.first);
    case PR_GET_NAME:
      return get_thread_name(call, given.first);
    case PR_SET_TIMERSLACK:
      options.timer_slack = given.first == 0 ? options.default_timer_slack : given.first;
      return 0;
    case PR_GET_TIMERSLACK:
      return static_cast<SysResult>(options.timer_slack & INT64_MAX);
    case PR_MCE_KILL:
      return set_machine_check_policy(options, given);
    case PR_MCE_KILL_GET:
      return given.has_only(0) ? options.machine_check_policy : -EINVAL;
    case PR_SET_NO_NEW_PRIVS:
      if (given.first != 1 || !given.has_only(1)) return -EINVAL;
      return set_switch(options.has_no_new_privileges, 1);
    case PR_GET_NO_NEW_PRIVS:
      if (!given.has_only(0)) return -EINVAL;
      return options.has_no_new_privileges ? 1 : 0;
    case PR_GET_TID_ADDRESS:
      return call.write(GuestPtr<std::uint64_t>{given.first}, call.thread.clear_at_end);
    default:
      return std::nullopt;
  }
}

SysResult process_option(const Call& call, int option, const PrctlArguments& given) {
  ProcessOptions& options = call.process.options;
  switch (option) {
    case PR_SET_PDEATHSIG:
      if (given.first > last_signal) return -EINVAL;
      options.signal_at_end_of_parent = static_cast<int>(given.first);
      return 0;
    case PR_GET_PDEATHSIG:
      return call.write(GuestPtr<int>{given.first}, options.signal_at_end_of_parent);
    case PR_SET_DUMPABLE:
      return set_switch(options.is_dumpable, given.first);
    case PR_GET_DUMPABLE:
      return options.is_dumpable ? 1 : 0;
    case PR_SET_CHILD_SUBREAPER:
      options.is_subreaper = given.first != 0;
      return 0;
    case PR_GET_CHILD_SUBREAPER:
      return call.write(GuestPtr<int>{given.first}, options.is_subreaper ? 1 : 0);
    case PR_SET_THP_DISABLE:
      if (!given.has_only(1)) return -EINVAL;
      options.has_no_huge_pages = given.first != 0;
      return 0;
    case PR_GET_THP_DISABLE:
      if (!given.has_only(0)) return -EINVAL;
      return options.has_no_huge_pages ? 1 : 0;
    case PR_SET_PTRACER: {  // it only lifts a restriction, which this machine does not have
      const auto pid = static_cast<int>(given.first);
      return pid == 0 || pid == -1 || process_exists(call.process.table, pid) ? 0 : -EINVAL;
    }
    default:
      return -EINVAL;
  }
}

}  // namespace

SysResult sys_prctl(const Call& call, Symbol<prctl_options> option, std::uint64_t first,
                    std::uint64_t second, std::uint64_t third, std::uint64_t fourth) {
  const PrctlArguments given{first, second, third, fourth};
  if (const auto result = constant_option(call, option.value, given)) return *result;
  if (const auto result = capability_option(call, option.value, given)) return *result;
  if (const auto result = thread_option(call, option.value, given)) return *result;
  return process_option(call, option.value, given);
}

SysResult sys_arch_prctl(const Call& call, Symbol<arch_prctl_options> option, Address address) {
  constexpr std::uint64_t x87_sse_and_avx = 7;
  const GuestPtr<std::uint64_t> answer{address.value};
  switch (option.value) {
    case ARCH_SET_FS:
      if (address.value >= end_of_user_addresses) return -EPERM;
      call.thread.cpu.thread_storage = address.value;
      return 0;
    case ARCH_GET_FS:
      return call.write(answer, call.thread.cpu.thread_storage);
    case ARCH_SET_GS:
      if (address.value >= end_of_user_addresses) return -EPERM;
      return address.value == 0 ? 0 : call.refuse(EPERM, "ARCH_SET_GS");
    case ARCH_GET_GS:
      return call.write(answer, 0);
    case ARCH_GET_CPUID:
      return 1;
    case ARCH_SET_CPUID:
      return -ENODEV;
    case ARCH_GET_XCOMP_SUPP:
    case ARCH_GET_XCOMP_PERM:
      return call.write(answer, x87_sse_and_avx);
    case ARCH_REQ_XCOMP_PERM:
      return -EOPNOTSUPP;
    default:
      return -EINVAL;
  }
}

}  // namespace piccolo::posix
