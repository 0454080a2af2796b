// NUMA policies (set_mempolicy(2)) on a machine with one node. They are checked, kept and reported,
// and all of them put memory on node 0.

#include <algorithm>
#include <vector>

#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"

namespace piccolo::posix {
namespace {

constexpr int policy_flags = MPOL_F_STATIC_NODES | MPOL_F_RELATIVE_NODES | MPOL_F_NUMA_BALANCING;
constexpr std::uint64_t most_nodes = 1024;

struct Nodes {
  bool is_empty = true;
  bool has_first = false;
};

// Linux reads one bit less than the caller says.
OrErrno<Nodes> read_nodes(const Call& call, NodeMask mask, std::uint64_t bits) {
  Nodes nodes;
  if (--bits == 0 || !mask) return nodes;
  if (bits > 8 * page_bytes) return std::unexpected(-EINVAL);
  for (std::uint64_t first = 0; first < bits; first += 64) {
    std::optional<std::uint64_t> word = call.read(mask + first / 64);
    if (!word) return std::unexpected(-EFAULT);
    if (bits - first < 64) *word &= (std::uint64_t{1} << (bits - first)) - 1;
    if (*word != 0 && first >= most_nodes) return std::unexpected(-EINVAL);
    nodes.is_empty = nodes.is_empty && *word == 0;
    if (first == 0) nodes.has_first = (*word & 1U) != 0;
  }
  return nodes;
}

// The mode and its flags, as get_mempolicy(2) reports them.
SysResult read_policy(const Call& call, int policy, NodeMask mask, std::uint64_t bits) {
  const int mode = policy & ~policy_flags;
  const bool is_static = (policy & MPOL_F_STATIC_NODES) != 0;
  const bool is_relative = (policy & MPOL_F_RELATIVE_NODES) != 0;
  if (mode < 0 || mode > MPOL_PREFERRED_MANY || (is_static && is_relative)) return -EINVAL;
  if ((policy & MPOL_F_NUMA_BALANCING) != 0 && mode != MPOL_BIND) return -EINVAL;
  const OrErrno<Nodes> nodes = read_nodes(call, mask, bits);
  if (!nodes) return nodes.error();
  if (mode == MPOL_DEFAULT) return nodes->is_empty ? MPOL_DEFAULT : -EINVAL;
  if (mode == MPOL_LOCAL || (mode == MPOL_PREFERRED && nodes->is_empty))
    return nodes->is_empty && !is_static && !is_relative ? MPOL_LOCAL : -EINVAL;
  return nodes->has_first || (is_relative && !nodes->is_empty) ? policy : -EINVAL;
}

SysResult write_nodes(const Call& call, GuestPtr<std::uint64_t> mask, std::uint64_t bits,
                      bool has_first) {
  const std::uint64_t count = (bits - 1 + 63) / 64;
  if (!mask || count == 0) return 0;
  if (count > page_bytes / sizeof(std::uint64_t)) return -EINVAL;
  std::vector<std::uint64_t> words(count);
  words.front() = has_first ? 1 : 0;
  return call.process.write(mask.address, std::as_bytes(std::span(words))) ? 0 : -EFAULT;
}

Process* owner_of_pages(const Call& call, pid_t pid) {
  return pid == 0 ? &call.process : call.process.table.find_thread(pid).process;
}

}  // namespace

SysResult sys_set_mempolicy(const Call& call, int mode, NodeMask nodes, std::uint64_t bits) {
  const SysResult policy = read_policy(call, mode, nodes, bits);
  if (policy < 0) return policy;
  call.thread.scheduling.memory_policy = static_cast<int>(policy);
  return 0;
}

SysResult sys_get_mempolicy(const Call& call, GuestPtr<int> mode, GuestPtr<std::uint64_t> nodes,
                            std::uint64_t bits, Address address,
                            Flags<get_policy_names, std::int64_t> flags) {
  if ((nodes && bits == 0) || flags.unknown() != 0) return -EINVAL;
  int policy = call.thread.scheduling.memory_policy;
  if (flags.has(MPOL_F_MEMS_ALLOWED)) {
    if (flags.has(MPOL_F_NODE | MPOL_F_ADDR)) return -EINVAL;
    policy = MPOL_DEFAULT;
  } else if (flags.has(MPOL_F_ADDR)) {
    const auto* const found = call.process.memory->areas().find(address.value);
    if (found == nullptr || (flags.has(MPOL_F_NODE) && found->second.protection == PROT_NONE))
      return -EFAULT;
    policy = found->second.policy;
  } else if (address.value != 0 ||
             (flags.has(MPOL_F_NODE) && (policy & ~policy_flags) != MPOL_INTERLEAVE)) {
    return -EINVAL;
  }
  if (call.write_if_wanted(mode, flags.has(MPOL_F_NODE) ? 0 : policy) < 0) return -EFAULT;
  const bool has_nodes = policy != MPOL_DEFAULT && policy != MPOL_LOCAL;
  return write_nodes(call, nodes, bits, has_nodes || flags.has(MPOL_F_MEMS_ALLOWED));
}

SysResult sys_mbind(const Call& call, Address address, std::size_t size, int mode, NodeMask nodes,
                    std::uint64_t bits, Flags<mbind_names> flags) {
  AddressSpace& memory = *call.process.memory;
  const SysResult policy = read_policy(call, mode, nodes, bits);
  if (policy < 0) return policy;
  if (flags.unknown() != 0) return -EINVAL;
  if (flags.has(MPOL_MF_MOVE_ALL)) return -EPERM;
  const std::optional<Extent> addresses = pages_from(address.value, size);
  if (address.value % page_bytes != 0 || !addresses) return -EINVAL;
  if (addresses->size() == 0) return 0;
  if (policy == MPOL_DEFAULT ? memory.is_free(*addresses) : !is_all_mapped(memory, *addresses))
    return -EFAULT;
  memory.change(*addresses, [policy](Mapping& each) { each.policy = static_cast<int>(policy); });
  return 0;
}

SysResult sys_migrate_pages(const Call& call, pid_t pid, std::uint64_t bits, NodeMask from,
                            NodeMask to) {
  if (const OrErrno<Nodes> old = read_nodes(call, from, bits); !old) return old.error();
  const OrErrno<Nodes> nodes = read_nodes(call, to, bits);
  if (!nodes) return nodes.error();
  if (owner_of_pages(call, pid) == nullptr) return -ESRCH;
  return nodes->has_first ? 0 : nodes->is_empty ? -EINVAL : -EPERM;
}

SysResult sys_move_pages(const Call& call, pid_t pid, std::size_t count,
                         GuestPtr<const std::uint64_t> pages, GuestPtr<const int> nodes,
                         GuestPtr<int> status, Flags<mbind_names> flags) {
  if (flags.unknown() != 0 || flags.has(MPOL_MF_STRICT)) return -EINVAL;
  if (flags.has(MPOL_MF_MOVE_ALL)) return -EPERM;
  Process* const owner = owner_of_pages(call, pid);
  if (owner == nullptr) return -ESRCH;
  for (std::size_t i = 0; i < count; ++i) {
    const std::optional<std::uint64_t> address = call.read(pages + i);
    const std::optional<int> node = nodes ? call.read(nodes + i) : 0;
    if (!address || !node) return -EFAULT;
    if (*node != 0) return -ENODEV;
    int found = -EFAULT;
    if (owner->memory->is_mapped(*address))
      found = is_resident(*owner, *address / page_bytes * page_bytes) ? 0 : -ENOENT;
    if (call.write(status + i, found) < 0) return -EFAULT;
  }
  return 0;
}

}  // namespace piccolo::posix
