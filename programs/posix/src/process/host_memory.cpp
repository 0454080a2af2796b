#include "process/host_memory.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "memory/machine_limits.hpp"
#include "memory/memory_use.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "piccolo/os/shared_pages.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"
#include "process/program_name.hpp"

namespace piccolo::posix {
namespace {

std::int64_t signed_bytes(std::uint64_t bytes) noexcept {
  return static_cast<std::int64_t>(std::min(bytes, layout::highest));
}

// One for each address space.
std::vector<Process*> memory_users(const ProcessTable& table) {
  std::vector<Process*> users;
  std::set<const AddressSpace*> seen;
  for (const auto& [id, each] : table.processes()) {
    if (each->has_ended() || each->memory == nullptr || !each->memory->account.is_open) continue;
    if (seen.insert(each->memory.get()).second) users.push_back(each);
  }
  return users;
}

// Returns the bytes that it has.
std::uint64_t make_account_exact(const Process& process) {
  AddressSpace& memory = *process.memory;
  drop_zero_pages(memory);
  const std::uint64_t bytes = private_bytes(memory);
  memory.account.is_exact = true;
  memory.account.inherited = process.has_executed ? 0 : bytes;
  return bytes;
}

struct MemoryCharge {
  Process* process;
  std::int64_t bytes;
};

// The largest process at the moment at which the limit was reached. How far the running one has
// gone beyond it depends on real time.
Process& oom_victim(const std::vector<MemoryCharge>& charges, const Process& running,
                    std::int64_t limit) {
  std::int64_t left_for_running = limit;
  for (const MemoryCharge& each : charges) {
    if (each.process->memory != running.memory) left_for_running -= each.bytes;
  }
  const auto badness = [&](const MemoryCharge& each) {
    return (each.process->memory == running.memory ? left_for_running : each.bytes) +
           each.process->identity.oom_score_adjustment * (limit / 1000);
  };
  return *std::ranges::max_element(charges, {}, badness)->process;
}

void kill_at_limit(Process& victim, int signal, std::string_view why, std::uint64_t limit,
                   std::string_view key) {
  program_events::hit_limit(
      victim.env, fmt::format("{}: killed `{}`; the host has {} (raise it with `{}`)", why,
                              program_name(victim.started_with), detail::format_limit(limit), key));
  for (const auto& [id, each] : victim.table.processes()) {
    if (each->memory == victim.memory) each->end(signal);
  }
}

}  // namespace

void HostMemory::update(Process& process) {
  if (process.is_linking()) return;  // a prepared program skips this phase
  AddressSpace::Account& account = process.memory->account;
  std::uint64_t added = std::exchange(account.granted, 0);
  if (!std::exchange(account.is_open, true)) {
    std::set<const CommonPages*> counted;
    added = is_exact_ ? make_account_exact(process) : usable_bytes(*process.memory, counted);
    const std::uint64_t limit = detail::host_limits(process.env).memory;
    if (std::exchange(limit_, limit) != limit) headroom_ = -1;
  }
  headroom_ -= signed_bytes(added);
  if (!is_exact_ && headroom_ < 0) count_mappings(process);
}

void HostMemory::count_mappings(Process& process) {
  const std::vector<Process*> users = memory_users(process.table);
  headroom_ = signed_bytes(std::min(limit_ / 4, detail::host_limits(process.env).disk_size));
  std::set<const CommonPages*> counted;
  for (const Process* each : users) headroom_ -= signed_bytes(usable_bytes(*each->memory, counted));
  if (headroom_ >= 0) return;
  is_exact_ = true;
  for (const Process* each : users) make_account_exact(*each);
}

void HostMemory::enforce_exactly(Process& running) {
  if (running.is_linking() || !may_be_full()) return;
  while (!running.has_ended() && count_pages(running)) continue;
}

bool HostMemory::may_be_full() noexcept {
  constexpr std::int64_t bytes_per_cycle = 16;  // a page fault takes far more than 256 cycles
  const std::uint64_t now = __builtin_ia32_rdtsc();
  if (signed_bytes(now - cycles_) * bytes_per_cycle < headroom_) return false;
  // A process that a checkpoint has forked counts its faults from 0.
  if (const pid_t id = ::getpid(); std::exchange(real_process_, id) != id) {
    faults_ = 0;
    headroom_ = -1;
  }
  rusage usage{};
  ::getrusage(RUSAGE_THREAD, &usage);
  const std::int64_t faults = usage.ru_minflt + usage.ru_majflt;
  headroom_ -= signed_bytes(static_cast<std::uint64_t>(faults - faults_) * page_bytes);
  faults_ = faults;
  cycles_ = now;
  return headroom_ < 0;
}

bool HostMemory::count_pages(Process& running) {
  constexpr std::uint64_t least_for_copies = layout::gibibyte;
  std::vector<MemoryCharge> charges;
  SharedUse shared;
  std::int64_t memory_left = signed_bytes(limit_);
  std::int64_t copies_left = signed_bytes(std::max(limit_, least_for_copies));
  for (Process* const each : memory_users(running.table)) {
    const std::int64_t bytes = signed_bytes(private_bytes(*each->memory));
    const std::int64_t copied = std::min(bytes, signed_bytes(each->memory->account.inherited));
    charges.push_back({each, bytes - copied});
    memory_left -= bytes - copied;
    copies_left -= copied;
    shared.add(*each->memory);
  }
  const auto [on_disk, in_memory] = shared.bytes_on_and_off(disk_device);
  memory_left -= signed_bytes(in_memory);
  // After a checkpoint, the count is only an upper bound.
  if (std::min(memory_left, copies_left) < 0 && os::SavedPages::are_inherited())
    os::SavedPages::give_up();
  if (copies_left < 0) {
    fail_at_simulator_limit(
        "the simulator copies the memory of a process at each `fork`, and these copies exceed the "
        "host's memory; raise `memory`, or lower `processes`");
  }
  const std::uint64_t disk_size = detail::host_limits(running.env).disk_size;
  const std::int64_t disk_left = signed_bytes(disk_size) - signed_bytes(on_disk);
  headroom_ = std::min({memory_left, copies_left, disk_left});
  if (memory_left < 0) {
    kill_at_limit(oom_victim(charges, running, signed_bytes(limit_)), SIGKILL, "out of memory",
                  limit_, "memory");
  } else if (disk_left < 0) {
    kill_at_limit(running, SIGBUS, "no disk space for a mapped file", disk_size, "disk_size");
  }
  return headroom_ < 0;
}

}  // namespace piccolo::posix
