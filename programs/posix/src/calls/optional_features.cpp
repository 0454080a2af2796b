#include "calls/optional_features.hpp"

#include <array>

namespace piccolo::posix {

std::span<const std::string_view> optional_features() noexcept {
  static constexpr auto all = std::to_array<std::string_view>(
      {// Options of the kernel's configuration, or forbidden in containers.
       "io_uring_setup", "io_uring_enter", "io_uring_register", "bpf", "perf_event_open",
       "userfaultfd", "kcmp", "add_key", "keyctl", "request_key", "memfd_secret",
       "landlock_create_ruleset", "landlock_add_rule", "landlock_restrict_self", "fanotify_init",
       "CLONE_NEWUSER", "CLONE_INTO_CGROUP", "MFD_HUGETLB", "MSG_COPY", "O_NOTIFICATION_PIPE",
       "SCHED_FLAG_UTIL_CLAMP",
       // Protocols in modules.
       "IPPROTO_MPTCP", "IPPROTO_SCTP", "IPPROTO_UDPLITE", "AF_ALG", "AF_VSOCK", "AF_XDP",
       "NETLINK_AUDIT", "TCP_ULP", "TCP_CONGESTION other than cubic",
       // Optimisations that depend on the kernel's version or on the device.
       "process_madvise", "process_mrelease", "set_mempolicy_home_node", "SO_ZEROCOPY",
       "TCP_ZEROCOPY_RECEIVE", "SO_TXTIME", "SO_BUSY_POLL_BUDGET", "SO_NETNS_COOKIE",
       "SO_RESERVE_MEM", "SO_TXREHASH", "SIOCETHTOOL", "PR_SYS_DISPATCH_ON",
       // Only some file systems have these.
       "name_to_handle_at", "quotactl", "quotactl_fd", "FALLOC_FL_COLLAPSE_RANGE",
       "FALLOC_FL_INSERT_RANGE", "RENAME_WHITEOUT", "FS_IOC_FIEMAP", "FS_IOC_GETFLAGS",
       "FS_IOC_SETFLAGS", "FS_IOC_GETVERSION", "FS_IOC_FSGETXATTR", "FS_IOC_FSSETXATTR"});
  return all;
}

}  // namespace piccolo::posix
