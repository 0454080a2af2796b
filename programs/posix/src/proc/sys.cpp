// /sys: see sysfs(5).

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <string>
#include <utility>

#include "piccolo/core/env.hpp"
#include "proc/directories.hpp"
#include "process/identity.hpp"
#include "sockets/interfaces.hpp"

namespace piccolo::posix {
namespace {

std::string used_memory(Env& env) {
  const std::uint64_t total = detail::host_limits(env).memory;
  return fmt::format("{}\n", total - hardware::free_bytes(total));
}

std::string memory_of_node(Env& env) {
  const std::uint64_t total = detail::host_limits(env).memory / 1024;
  return fmt::format("Node 0 MemTotal:       {:8} kB\nNode 0 MemFree:        {:8} kB\n", total,
                     hardware::free_bytes(total));
}

static_assert(hardware::processors == 4, "the lists and masks below are those of four");

// clang-format off
constexpr auto sys_constants = std::to_array<Constant>({
    {"block/sda/dev", "8:0"},
    {"block/sda/queue/hw_sector_size", "512"},
    {"block/sda/queue/logical_block_size", "512"},
    {"block/sda/queue/physical_block_size", "512"},
    {"block/sda/queue/rotational", "0"},
    {"block/sda/queue/write_cache", "write back"},
    {"block/sda/sda1/dev", "8:1"},
    {"block/sda/sda1/partition", "1"},
    {"fs/cgroup/cgroup.controllers", "cpuset cpu io memory pids"},
    {"fs/cgroup/cpu.max", "max 100000"},
    {"fs/cgroup/cpu.weight", "100"},
    {"fs/cgroup/cpuset.cpus.effective", "0-3"},
    {"fs/cgroup/cpuset.mems.effective", "0"},
    {"fs/cgroup/memory.current", {}, &used_memory},
    {"fs/cgroup/memory.high", "max"},
    {"fs/cgroup/memory.max", "max"},
    {"fs/cgroup/memory.swap.max", "max"},
    {"fs/cgroup/pids.max", "max"},
    {"kernel/mm/transparent_hugepage/defrag", "always defer defer+madvise madvise [never]"},
    {"kernel/mm/transparent_hugepage/enabled", "always madvise [never]"},
    {"kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152"},
    {"kernel/mm/transparent_hugepage/shmem_enabled", "always within_size advise [never] deny force"},
});

constexpr auto clock_source_constants = std::to_array<Constant>({
    {"clocksource/clocksource0/available_clocksource", "tsc "},
    {"clocksource/clocksource0/current_clocksource", "tsc"},
});

constexpr auto processor_constants = std::to_array<Constant>({
    {"isolated", ""},
    {"kernel_max", "63"},
    {"offline", ""},
    {"online", "0-3"},
    {"possible", "0-3"},
    {"present", "0-3"},
    {"smt/active", "0"},
});

constexpr auto numa_constants = std::to_array<Constant>({
    {"node/has_cpu", "0"},
    {"node/has_memory", "0"},
    {"node/node0/cpulist", "0-3"},
    {"node/node0/cpumap", "f"},
    {"node/node0/distance", "10"},
    {"node/node0/meminfo", {}, &memory_of_node},
    {"node/online", "0"},
    {"node/possible", "0"},
});
// clang-format on

template <class Value>
Node attribute(std::string name, const Value& value) {
  return constant_node(std::move(name), fmt::format("{}\n", value));
}

Node directory_of(std::string name, Nodes nodes) {
  return directory_node(std::move(name),
                        [entries = std::move(nodes)](const Caller&) { return entries; });
}

Nodes list_caches(unsigned processor) {
  struct Cache {
    int level;
    const char* type;
    int kilobytes;
    int ways;
  };
  constexpr std::array caches{Cache{1, "Data", 32, 8}, Cache{1, "Instruction", 32, 8},
                              Cache{2, "Unified", 512, 8}, Cache{3, "Unified", 8192, 16}};
  constexpr int line_bytes = 64;
  Nodes nodes;
  for (const Cache& each : caches) {
    const bool is_shared = each.level == 3;
    nodes.push_back(directory_of(
        fmt::format("index{}", nodes.size()),
        {attribute("coherency_line_size", line_bytes), attribute("id", is_shared ? 0 : processor),
         attribute("level", each.level),
         attribute("number_of_sets", each.kilobytes * 1024 / line_bytes / each.ways),
         attribute("physical_line_partition", 1),
         attribute("shared_cpu_list", is_shared ? "0-3" : std::to_string(processor)),
         attribute("shared_cpu_map", is_shared ? "f" : std::to_string(1U << processor)),
         attribute("size", fmt::format("{}K", each.kilobytes)), attribute("type", each.type),
         attribute("ways_of_associativity", each.ways)}));
  }
  return nodes;
}

Nodes list_topology(unsigned processor) {
  const unsigned mask = 1U << processor;
  return {attribute("core_cpus", mask),           attribute("core_cpus_list", processor),
          attribute("core_id", processor),        attribute("core_siblings", "f"),
          attribute("core_siblings_list", "0-3"), attribute("package_cpus", "f"),
          attribute("package_cpus_list", "0-3"),  attribute("physical_package_id", 0),
          attribute("thread_siblings", mask),     attribute("thread_siblings_list", processor)};
}

Nodes list_processors(const Caller& /*caller*/) {
  Nodes nodes = constant_nodes(processor_constants);
  for (unsigned i = 0; i < hardware::processors; ++i) {
    nodes.push_back(directory_node(fmt::format("cpu{}", i), [i](const Caller&) {
      return Nodes{directory_node("cache", [i](const Caller&) { return list_caches(i); }),
                   link_node("node0", "../../node/node0"), attribute("online", 1),
                   directory_node("topology", [i](const Caller&) { return list_topology(i); })};
    }));
  }
  return nodes;
}

Nodes list_system_devices(const Caller& /*caller*/) {
  return {constant_nodes(clock_source_constants).front(), directory_node("cpu", &list_processors),
          constant_nodes(numa_constants).front()};
}

Nodes list_network_devices(const Caller& caller) {
  Nodes nodes;
  for (const Interface& each : interfaces_of(caller.env.network)) {
    nodes.push_back(directory_of(
        std::string(each.name),
        {attribute("addr_len", each.hardware_address.size()),
         attribute("address", fmt::format("{:02x}", fmt::join(each.hardware_address, ":"))),
         attribute("carrier", 1),
         attribute("flags", fmt::format("{:#x}", each.flags & ~unsigned{IFF_RUNNING} & 0xffffU)),
         attribute("ifindex", each.index), attribute("mtu", each.mtu),
         attribute("operstate", each.is_loopback() ? "unknown" : "up"),
         attribute("tx_queue_len", each.queue), attribute("type", each.type)}));
    nodes.back().varies = true;
  }
  return nodes;
}

}  // namespace

Nodes list_sys(const Caller& /*caller*/) {
  Nodes nodes = constant_nodes(sys_constants);
  nodes.push_back(directory_of("class", {directory_node("net", &list_network_devices)}));
  nodes.push_back(
      directory_of("dev", {directory_of("block", {link_node("8:0", "../../block/sda"),
                                                  link_node("8:1", "../../block/sda/sda1")})}));
  nodes.push_back(directory_of("devices", {directory_node("system", &list_system_devices)}));
  return nodes;
}

}  // namespace piccolo::posix
