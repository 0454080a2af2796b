#pragma once

// One fault of a run, as a value. It can be chosen by a seed, or read from a line of text:
//     1.204s isolate n2 for 3s
//     power off n1, back in 1s at its next sync
// docs/reference/faults.md lists all lines.

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo {

class World;

// A step of a program at which a fault begins: an operation on files, its "start", a step on the
// network such as "acknowledgement", or a probe. docs/reference/faults.md lists them.
struct Moment {
  // Of the operation, such as "sync", or of the probe. Empty: the fault's time selects one of the
  // changes and syncs of files, and the probes, that there were so far, so rare ones are as likely
  // as frequent ones. If there is none within a second, the fault begins anyway.
  // Empty for a probe: the fault's time selects some of the probes to come, mostly rare ones.
  std::string name;
  bool is_probe = false;
  std::uint64_t nth = 1;  // counted from `Fault::at`
  Duration after{0};      // the fault begins that much later
  // Whose step it is: the name of a process, host or role, or "anyone". Empty: a step of the first
  // subject of the fault. If that is not a client, a named probe of any client also counts.
  std::string of = {};

  bool operator==(const Moment&) const = default;
};

// Subjects that are no ids. They are replaced when the fault begins: by a running process that has
// the role `FaultScene::roles[subject - first_role]`, by any running node, or by all nodes or their
// hosts.
inline constexpr std::uint32_t first_role = 1U << 31U;
inline constexpr std::uint32_t any_node = UINT32_MAX - 1;
inline constexpr std::uint32_t all_nodes = UINT32_MAX;

struct Fault {
  FaultKind kind = FaultKind::refuse;
  std::uint8_t form = 0;                // index of the line among those of the kind
  Duration at{0};                       // since the start of the run
  std::optional<Moment> moment;         // the first one after `at`; none: the fault begins `at`
  Duration lasting{0};                  // 0 if the fault is over at once
  std::vector<std::uint32_t> subjects;  // ids of hosts or processes, in the order of the line
  Duration by{0};                       // a delay, or a step of a clock
  std::int64_t amount = 0;              // ppm, bytes per second, a port or a number
  std::uint64_t pick = 0;               // chooses among the streams that exist at that time
  std::string files = {};               // for a fault of a disk: only files that match this pattern
  // Set when a fault begins: the roles, or "all", that its subjects have replaced.
  std::string aimed_at = {};
  // For a fault of a gateway. If `pick` is not 0, it chooses the port when the fault begins.
  PacketSelector packets = {};
  std::string point = {};  // of a preemption: a system call, or a file and an offset in it

  bool operator==(const Fault&) const = default;
};

// The hosts and processes of a world that faults can affect, and the duration of the fault phase.
struct FaultScene {
  std::vector<std::string> hosts;
  // The last `clients` hosts belong to clients, one to each. The ids of their processes follow
  // those of `processes`.
  std::size_t clients = 0;
  std::vector<std::string> processes;  // of nodes
  std::vector<HostId> host_of;         // by process
  Duration duration{0};                // all faults end before this time
  std::vector<std::string> roles = {};
  std::vector<ProcessId> upgradable = {};
  std::optional<std::size_t> hosts_max = {};  // `FaultProfile::hosts_max` for this number of hosts
  bool runs_programs = false;  // as in `WorldDescription`; then only clients have probes
  Duration earliest{0};        // no random fault begins before this time
  // About a sync of a disk and a round trip: the longest delay of a random fault after its step.
  Duration exchange = std::chrono::milliseconds(8);
  // What the run has shown so far; random faults prefer these. Empty or 0 if nothing is known.
  std::vector<std::pair<HostId, HostId>> used_links = {};       // the caller first
  std::vector<std::pair<HostId, std::string>> used_files = {};  // patterns, as in `Fault::files`
  Duration failover{0};  // how long the system made no progress after it had lost its leader
  std::vector<HostId> recreatable = {};      // see `World::allow_recreation`
  std::vector<HostId> fixed_addresses = {};  // see `World::fix_address`
  std::vector<ProcessId> actions = {};       // a node for each of its actions
  std::vector<ProcessId> trusted = {};       // nodes that no fault may make lose their data
  // Trusted nodes that are not `durable`. Only a fault line that names one of them stops it.
  std::vector<ProcessId> not_durable = {};
  bool has_groups = false;  // see `World::add_name`

  std::size_t node_hosts() const noexcept { return hosts.size() - clients; }
  // These two also accept the process of a client.
  HostId process_host(ProcessId process) const;
  const std::string& process_name(ProcessId process) const;

  static FaultScene of(const World& world, Duration duration);
};

// "isolate n2 for 3s"; `to_line` adds the time: "1.204s isolate n2 for 3s".
std::string describe(const Fault& fault, const FaultScene& scene);
std::string to_line(const Fault& fault, const FaultScene& scene);

// Longer lines are rejected. A line with 64 hosts and the longest numbers fits.
inline constexpr std::size_t fault_line_max = 1000;
// The most faults that a user can list. A repro file has all faults of its run, however many.
inline constexpr std::size_t listed_faults_max = 10'000;

// Reads a line as `to_line` prints it. The name of a process also stands for its host. The error is
// one line that says what is wrong and how to fix it. Also rejects faults that `complaint_about`
// rejects.
std::expected<Fault, std::string> parse_fault(std::string_view line, const FaultScene& scene);

// The kind of the fault in a line, or nothing if the line is not a fault.
std::optional<FaultKind> fault_kind_of(std::string_view line);

// Returns what is wrong with a fault and how to fix it, in one line; empty if the fault is valid.
std::string complaint_about(const Fault& fault, const FaultScene& scene);

// The syntax of all lines of a kind: "isolate HOST for TIME".
std::vector<std::string> fault_lines(FaultKind kind);

}  // namespace piccolo
