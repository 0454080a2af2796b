#include "memory/machine_limits.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdlib>

#include "memory/layout.hpp"
#include "memory/map.hpp"
#include "piccolo/net_sim/detail/simulator_limit.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/os/resources.hpp"

namespace piccolo::posix {
namespace {

thread_local int machine_users = 0;
thread_local rlim_t real_data_limit = RLIM_INFINITY;

// At vm.max_map_count, even `malloc` fails. Freeing these mappings lets the run end in order.
constexpr std::uint64_t emergency_bytes = 64 * page_bytes;
std::atomic<void*> emergency_mappings = nullptr;

void replace_emergency_mappings(void* next) noexcept {
  if (void* const old = emergency_mappings.exchange(next)) ::munmap(old, emergency_bytes);
}

void provide_emergency_mappings() noexcept {
  if (emergency_mappings != nullptr) return;
  void* const pages =
      ::mmap(nullptr, emergency_bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (pages == MAP_FAILED) return;
  for (std::uint64_t at = 0; at < emergency_bytes; at += 2 * page_bytes)
    ::mprotect(static_cast<char*>(pages) + at, page_bytes, PROT_READ);
  replace_emergency_mappings(pages);
}

rlim_t real_limit(decltype(RLIMIT_AS) resource) noexcept {
  rlimit limit{};
  return ::getrlimit(resource, &limit) == 0 ? limit.rlim_cur : RLIM_INFINITY;
}

// These two must work when no memory can be allocated. They return 0 for an unreadable file.
std::uint64_t number_in_file(const char* path, int index) noexcept {
  const os::FileDescriptor file(::open(path, O_RDONLY | O_CLOEXEC));
  std::array<char, 256> text{};
  if (::read(file.get(), text.data(), text.size() - 1) < 0) return 0;
  char* next = text.data();
  std::uint64_t number = 0;
  for (int i = 0; i <= index; ++i) number = std::strtoull(next, &next, 10);
  return number;
}

std::uint64_t count_real_mappings() noexcept {
  const os::FileDescriptor file(::open("/proc/self/maps", O_RDONLY | O_CLOEXEC));
  std::array<char, page_bytes> text{};
  std::uint64_t lines = 0;
  for (;;) {
    const ssize_t got = ::read(file.get(), text.data(), text.size());
    if (got <= 0) return lines;
    lines += static_cast<std::uint64_t>(std::count(text.begin(), text.begin() + got, '\n'));
  }
}

MachineLimit why_no_memory() noexcept {
  constexpr std::uint64_t needed_by_one_call = 16;
  const std::uint64_t most = number_in_file("/proc/sys/vm/max_map_count", 0);
  if (most != 0 && count_real_mappings() + needed_by_one_call >= most)
    return MachineLimit::mappings;
  if (real_limit(RLIMIT_AS) != RLIM_INFINITY) return MachineLimit::address_space;
  return real_limit(RLIMIT_DATA) != RLIM_INFINITY ? MachineLimit::data : MachineLimit::memory;
}

}  // namespace

void fail_at_simulator_limit(const std::string& text) {
  throw RuleFailed(detail::FailureOrigin::unfinished, std::string(detail::simulator_limit), text);
}

void report_reached_limit() {
  switch (reached_limit) {
    case MachineLimit::none:
      return;
    case MachineLimit::address_space:
      fail_at_simulator_limit(
          "`ulimit -v` limits the address space, of which the simulator reserves terabytes without "
          "using them; run it with `ulimit -v unlimited`");
    case MachineLimit::data:
      fail_at_simulator_limit(
          "the simulator, which holds the memory and the disks of all hosts, has reached `ulimit "
          "-d`; raise that, or lower the hosts' `memory` and `disk_size`");
    case MachineLimit::mappings:
      fail_at_simulator_limit(
          "all simulated processes together have more memory mappings than this machine allows; "
          "run `sysctl vm.max_map_count=1048576`, or lower the hosts' `processes`");
    case MachineLimit::memory:
      fail_at_simulator_limit(
          "this machine or container has too little memory for the simulator, which holds the "
          "memory and the disks of all hosts; use fewer `--jobs`, or lower the hosts' `memory` and "
          "`disk_size`");
    case MachineLimit::descriptors:
      fail_at_simulator_limit(
          "the simulator has run out of descriptors, of which it needs one for each mapped file "
          "and each open file of this machine; raise `ulimit -Hn`");
    case MachineLimit::file_size:
      fail_at_simulator_limit(
          "a program maps a file that is larger than `ulimit -f` allows the simulator; run it with "
          "`ulimit -f unlimited`");
    case MachineLimit::changed_input:
      fail_at_simulator_limit(
          "a file that the programs read has changed during the run, and the simulator has no copy "
          "of it; run the command again");
  }
}

MachineUse::~MachineUse() { --machine_users; }

MachineUse::MachineUse() noexcept {
  if (machine_users++ > 0) return;
  reached_limit = MachineLimit::none;
  provide_emergency_mappings();
  real_data_limit = real_limit(RLIMIT_DATA);
  // The soft limit is often 1024, and must not be that of all programs together.
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur == files.rlim_max) return;
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
}

void note_lack_of_memory() noexcept {
  const int error = errno;
  if (reached_limit == MachineLimit::none) reached_limit = why_no_memory();
  replace_emergency_mappings(nullptr);
  errno = error;
}

void note_unreadable_input(int error) noexcept {
  reached_limit = MachineLimit::memory;
  if (error == EMFILE || error == ENFILE) reached_limit = MachineLimit::descriptors;
  if (error == EFBIG) reached_limit = MachineLimit::file_size;
  if (error == ESTALE || error == ENOENT) reached_limit = MachineLimit::changed_input;
}

void note_if_input_is_lost() noexcept {
  if (errno == ENOENT || errno == ESTALE) reached_limit = MachineLimit::changed_input;
  note_if_out_of_descriptors();
}

void note_if_out_of_descriptors() noexcept {
  if (errno == EMFILE || errno == ENFILE) reached_limit = MachineLimit::descriptors;
}

// Linux does not check a mapping that replaces a reservation, so the simulator's next allocation
// would fail instead.
bool may_map_data(std::uint64_t bytes) noexcept {
  if (real_data_limit == RLIM_INFINITY) return true;
  constexpr int data_pages = 5;
  const std::uint64_t margin = std::min(real_data_limit / 4, 64 * layout::mebibyte);
  const std::uint64_t used = number_in_file("/proc/self/statm", data_pages) * page_bytes;
  if (used + bytes + margin <= real_data_limit) return true;
  reached_limit = MachineLimit::data;
  return false;
}

bool may_have_file_size(std::uint64_t bytes) noexcept {
  if (bytes <= real_limit(RLIMIT_FSIZE)) return true;
  reached_limit = MachineLimit::file_size;
  return false;
}

void watch_real_memory() {
  constexpr int resident_pages = 1;
  constexpr std::uint64_t step = 16 * layout::mebibyte;
  constexpr std::uint64_t large = 256 * layout::mebibyte;
  thread_local std::uint64_t checked_at = 0;
  if (!may_map_data(0)) return;
  const std::uint64_t resident = number_in_file("/proc/self/statm", resident_pages) * page_bytes;
  checked_at = std::min(checked_at, resident);
  if (resident < std::max(large, checked_at + step)) return;
  checked_at = resident;
  if (os::available_memory() < resident / 4) reached_limit = MachineLimit::memory;
}

}  // namespace piccolo::posix
