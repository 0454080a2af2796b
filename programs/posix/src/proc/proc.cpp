// The files in /proc that describe the machine: see proc(5).

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/net_sim/host_state.hpp"
#include "proc/directories.hpp"
#include "process/identity.hpp"
#include "process/process_table.hpp"
#include "time/clocks.hpp"

namespace piccolo::posix {
namespace {

// The processor that `cpuid` describes.
std::string cpuinfo() {
  std::string text;
  for (unsigned i = 0; i < hardware::processors; ++i) {
    text += fmt::format(
        "processor\t: {0}\nvendor_id\t: AuthenticAMD\ncpu family\t: 23\nmodel\t\t: 1\n"
        "model name\t: Piccolo x86-64-v3\nstepping\t: 2\nmicrocode\t: 0x1\ncpu MHz\t\t: 1000.000\n"
        "cache size\t: 512 KB\nphysical id\t: 0\nsiblings\t: {1}\ncore id\t\t: {0}\n"
        "cpu cores\t: {1}\napicid\t\t: {0}\ninitial apicid\t: {0}\nfpu\t\t: yes\n"
        "fpu_exception\t: yes\ncpuid level\t: 13\nwp\t\t: yes\n"
        "flags\t\t: fpu tsc cx8 cmov clflush mmx fxsr sse sse2 ht syscall nx lm pni pclmulqdq "
        "ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt aes xsave avx f16c lahf_lm abm bmi1 avx2 bmi2\n"
        "bugs\t\t:\nbogomips\t: 2000.00\nclflush size\t: 64\ncache_alignment\t: 64\n"
        "address sizes\t: 48 bits physical, 48 bits virtual\npower management:\n\n",
        i, hardware::processors);
  }
  return text;
}

std::string meminfo(Env& env) {
  const std::uint64_t total = detail::host_limits(env).memory / 1024;
  const std::uint64_t unused = hardware::free_bytes(total);
  const std::uint64_t cached = (total - unused) / 2;
  const auto lines =
      std::to_array<std::pair<std::string_view, std::uint64_t>>({{"MemTotal:", total},
                                                                 {"MemFree:", unused},
                                                                 {"MemAvailable:", unused + cached},
                                                                 {"Buffers:", 0},
                                                                 {"Cached:", cached},
                                                                 {"SwapCached:", 0},
                                                                 {"Active:", cached},
                                                                 {"Inactive:", cached},
                                                                 {"Active(anon):", cached},
                                                                 {"Inactive(anon):", 0},
                                                                 {"Active(file):", 0},
                                                                 {"Inactive(file):", cached},
                                                                 {"Unevictable:", 0},
                                                                 {"Mlocked:", 0},
                                                                 {"SwapTotal:", 0},
                                                                 {"SwapFree:", 0},
                                                                 {"Dirty:", 0},
                                                                 {"Writeback:", 0},
                                                                 {"AnonPages:", cached},
                                                                 {"Mapped:", 0},
                                                                 {"Shmem:", 0},
                                                                 {"Slab:", 0},
                                                                 {"SReclaimable:", 0},
                                                                 {"SUnreclaim:", 0},
                                                                 {"KernelStack:", 0},
                                                                 {"PageTables:", 0},
                                                                 {"CommitLimit:", total / 2},
                                                                 {"Committed_AS:", cached},
                                                                 {"AnonHugePages:", 0}});
  std::string text;
  for (const auto& [name, kilobytes] : lines)
    text += fmt::format("{:16}{:8} kB\n", name, kilobytes);
  return text +
         "HugePages_Total:       0\nHugePages_Free:        0\nHugePages_Rsvd:        0\n"
         "HugePages_Surp:        0\nHugepagesize:       2048 kB\nHugetlb:               0 kB\n";
}

std::string vmstat(Env& env) {
  return fmt::format(
      "nr_free_pages {}\nnr_dirty 0\nnr_writeback 0\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\n"
      "pgfault 0\npgmajfault 0\noom_kill 0\n",
      hardware::free_bytes(detail::host_limits(env).memory) / 4096);
}

// Computing takes no time, so the processors are always idle.
std::string kernel_statistics(Env& env) {
  const Clocks clocks(env);
  const Duration uptime = clocks.peek(ClockBase::monotonic);
  std::string text =
      fmt::format("cpu  0 0 0 {} 0 0 0 0 0 0\n", to_ticks(uptime) * hardware::processors);
  for (unsigned i = 0; i < hardware::processors; ++i)
    text += fmt::format("cpu{} 0 0 0 {} 0 0 0 0 0 0\n", i, to_ticks(uptime));
  return text + fmt::format(
                    "intr 0\nctxt 0\nbtime {}\nprocesses {}\nprocs_running 1\nprocs_blocked 0\n"
                    "softirq 0 0 0 0 0 0 0 0 0 0 0\n",
                    to_timeval(clocks.peek(ClockBase::wall) - clocks.peek(ClockBase::boot)).tv_sec,
                    host_state<ProcessTable>(env)->last_id());
}

std::string uptime_and_idle_time(Env& env) {
  const std::int64_t up = to_ticks(Clocks(env).peek(ClockBase::boot));
  const std::int64_t idle = up * hardware::processors;
  return fmt::format("{}.{:02} {}.{:02}\n", up / 100, up % 100, idle / 100, idle % 100);
}

std::string load_average(Env& env) {
  const auto table = host_state<ProcessTable>(env);
  return fmt::format("0.00 0.00 0.00 1/{} {}\n", table->thread_count() + 1, table->last_id());
}

const Nodes& files_of_machine() {
  static const Nodes nodes{
      constant_node("cgroups",
                    "#subsys_name\thierarchy\tnum_cgroups\tenabled\ncpuset\t0\t1\t1\ncpu\t0\t1\t1\n"
                    "cpuacct\t0\t1\t1\nblkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1\n"),
      constant_node("cmdline", "root=/dev/sda1 ro\n"),
      constant_node("cpuinfo", cpuinfo()),
      constant_node("diskstats",
                    "   8       0 sda 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"
                    "   8       1 sda1 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"),
      constant_node("filesystems",
                    "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tcgroup2\nnodev\tdevtmpfs\n"
                    "nodev\tdevpts\n\text4\n"),
      variable_node("loadavg", &load_average),
      memory_node("meminfo", &meminfo),
      link_node("mounts", "self/mounts"),
      link_node("net", "self/net"),
      variable_node("stat", &kernel_statistics),
      constant_node("swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"),
      directory_node("sys", &list_proc_sys),
      variable_node("uptime", &uptime_and_idle_time),
      constant_node("version", fmt::format("Linux version {} (piccolo@localhost) (gcc) {}\n",
                                           kernel_release, kernel_version)),
      memory_node("vmstat", &vmstat),
  };
  return nodes;
}

}  // namespace

Nodes list_proc(const Caller& caller) {
  Nodes nodes = files_of_machine();
  for (Node& each : list_processes(caller)) nodes.push_back(std::move(each));
  return nodes;
}

std::optional<Node> find_in_proc(const Caller& caller, std::string_view name) {
  auto found = find_process(caller, name);
  return found ? std::move(found) : find_node(files_of_machine(), name);
}

}  // namespace piccolo::posix
