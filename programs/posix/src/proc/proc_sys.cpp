// /proc/sys: the settings that the simulated kernel behaves by. Only root could change them.

#include <fmt/format.h>

#include <array>
#include <string>
#include <utility>

#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/host_info.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "proc/directories.hpp"
#include "process/identity.hpp"

namespace piccolo::posix {
namespace {

// clang-format off
constexpr auto kernel_settings = std::to_array<Constant>({
    {"cap_last_cap", "40"},
    {"core_pattern", "core"},
    {"core_uses_pid", "0"},
    {"domainname", "(none)"},
    {"msgmax", "8192"},
    {"msgmnb", "16384"},
    {"msgmni", "32000"},
    {"ngroups_max", "65536"},
    {"osrelease", kernel_release},
    {"ostype", "Linux"},
    {"overflowgid", "65534"},
    {"overflowuid", "65534"},
    {"perf_event_paranoid", "3"},
    {"pid_max", "4194304"},
    {"randomize_va_space", "0"},
    {"sched_rr_timeslice_ms", "100"},
    {"sem", "32000\t1024000000\t500\t32000"},
    {"shmall", "18446744073692774399"},
    {"shmmax", "18446744073692774399"},
    {"shmmni", "4096"},
    {"tainted", "0"},
    {"threads-max", "62000"},
    {"version", kernel_version},
});

constexpr auto other_settings = std::to_array<Constant>({
    {"fs/aio-max-nr", "65536"},
    {"fs/epoll/max_user_watches", "1800000"},
    {"fs/file-max", "9223372036854775807"},
    {"fs/file-nr", "1024\t0\t9223372036854775807"},
    {"fs/inotify/max_queued_events", "16384"},
    {"fs/inotify/max_user_instances", "128"},
    {"fs/inotify/max_user_watches", "65536"},
    {"fs/mqueue/msg_default", "10"},
    {"fs/mqueue/msg_max", "10"},
    {"fs/mqueue/msgsize_default", "8192"},
    {"fs/mqueue/msgsize_max", "8192"},
    {"fs/mqueue/queues_max", "256"},
    {"fs/nr_open", "1048576"},
    {"fs/pipe-max-size", "1048576"},
    {"net/core/optmem_max", "20480"},
    {"net/core/rmem_default", "212992"},
    {"net/core/rmem_max", "212992"},
    {"net/core/somaxconn", "4096"},
    {"net/core/wmem_default", "212992"},
    {"net/core/wmem_max", "212992"},
    {"net/ipv4/ip_default_ttl", "64"},
    {"net/ipv4/ip_forward", "0"},
    {"net/ipv4/ip_local_port_range", "32768\t60999"},
    {"net/ipv4/ip_unprivileged_port_start", "0"},
    {"net/ipv4/tcp_fastopen", "1"},
    {"net/ipv4/tcp_fin_timeout", "60"},
    {"net/ipv4/tcp_keepalive_intvl", "75"},
    {"net/ipv4/tcp_keepalive_probes", "9"},
    {"net/ipv4/tcp_keepalive_time", "7200"},
    {"net/ipv4/tcp_max_syn_backlog", "4096"},
    {"net/ipv4/tcp_retries2", "15"},
    {"net/ipv4/tcp_rmem", "4096\t131072\t6291456"},
    {"net/ipv4/tcp_syn_retries", "6"},
    {"net/ipv4/tcp_wmem", "4096\t16384\t4194304"},
    {"net/ipv6/bindv6only", "0"},
    {"net/ipv6/conf/all/disable_ipv6", "0"},
    {"net/unix/max_dgram_qlen", "10"},
    {"vm/dirty_expire_centisecs", "3000"},
    {"vm/dirty_writeback_centisecs", "500"},
    {"vm/max_map_count", "65530"},
    {"vm/min_free_kbytes", "67584"},
    {"vm/mmap_min_addr", "65536"},
    {"vm/nr_hugepages", "0"},
    {"vm/overcommit_memory", "0"},
    {"vm/overcommit_ratio", "50"},
    {"vm/swappiness", "60"},
    {"vm/zone_reclaim_mode", "0"},
});
// clang-format on

struct UuidCount {
  std::uint64_t made = 0;
};

// Of version 4.
std::string uuid_line(Draws random) {
  const std::uint64_t high = random.next();
  const std::uint64_t low = random.next();
  return fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:012x}\n", high >> 32U, high >> 16U & 0xffffU,
                     high & 0xfffU, low >> 50U | 0x8000U, low & 0xffff'ffff'ffffU);
}

Nodes list_random_settings(const Caller& /*caller*/) {
  return {variable_node("boot_id", [](Env& env) { return uuid_line(Draws(last_boot(env).key)); }),
          constant_node("entropy_avail", "256\n"), constant_node("poolsize", "256\n"),
          variable_node("uuid", [](Env& env) {
            return uuid_line(env.random.stream("uuid", host_state<UuidCount>(env)->made++));
          })};
}

Nodes list_kernel_settings(const Caller& /*caller*/) {
  Nodes nodes = constant_nodes(kernel_settings);
  nodes.push_back(
      variable_node("hostname", [](Env& env) { return Mounts::of(env).hostname() + '\n'; }));
  nodes.push_back(directory_node("random", &list_random_settings));
  return nodes;
}

}  // namespace

Nodes list_proc_sys(const Caller& /*caller*/) {
  Nodes nodes = constant_nodes(other_settings);
  nodes.push_back(directory_node("kernel", &list_kernel_settings));
  return nodes;
}

}  // namespace piccolo::posix
