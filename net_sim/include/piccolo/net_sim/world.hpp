#pragma once

// A simulated world: hosts, the links between them, processes on the hosts, and one queue of events
// in virtual time. A run depends only on the seed, the options and the calls made here. A world
// belongs to one thread; different worlds can run on different threads.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/net_sim/detail/published_state.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/options.hpp"
#include "piccolo/net_sim/packet_tap.hpp"
#include "piccolo/net_sim/trace.hpp"

namespace piccolo {

namespace detail {
struct FailureSource;
class FaultEffects;
struct Preemptions;
struct ProcessTasks;
struct ProgramCode;
// Users visit `LastingFault` and `InstantFault`, so those cannot grow. Later faults go here.
using LaterFault = std::variant<AllLinks, HealableSwizzle, Stop, Stall>;
}  // namespace detail

// The code of a process. The same code can run on the real network.
using Program = std::function<Task<void>(Env&)>;

// Why a run ended early: a program threw or ran without waiting, or an observer reported a failure.
struct WorldFailure {
  std::string rule;    // "exception", "spin", "endless", "no_leak", or the invariant's name
  std::string detail;  // one or more lines
  TimePoint at;
  // One line that is the same for all failures of one bug, if the rule can tell; otherwise empty.
  std::string cause = {};
};

// Counts one `Probes::buggify` in the code of the programs, in all processes together.
struct ProbeCount {
  std::uint64_t passed = 0;
  std::uint64_t fired = 0;
};

class World {
 public:
  World(std::uint64_t seed, const WorldOptions& options);
  ~World();
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // ---- hosts and processes ----

  // The host gets the addresses 10.0.x.y and fd00::x:y, and `name` resolves to them.
  HostId add_host(std::string name);
  // A name for several hosts, like that of a load-balanced service. A lookup returns the addresses
  // of all of them, even of those that are down, and begins with a random one. The name must be
  // new.
  void add_name(std::string name, std::vector<HostId> hosts);
  // Changes the hosts of such a name, at any time. Without hosts, the name does not exist, like a
  // headless service of Kubernetes that has no ready pod.
  void set_hosts_of_name(std::string_view name, std::vector<HostId> hosts);
  bool has_shared_names() const noexcept;
  const std::string& host_name(HostId host) const;
  // The current one: see `NewAddress`.
  Address host_address(HostId host, Address::Family family = Address::Family::v4) const;
  std::optional<HostId> host_at(const Address& address) const;  // the one that has it now
  // Replaces the IPv4 address for good. Call it before anything runs. No other host may have the
  // same fixed address; one that has it by chance gets another.
  void fix_address(HostId host, Address address);
  bool has_fixed_address(HostId host) const;
  std::size_t host_count() const noexcept;

  // Allows the fault `recreate` on this host. It keeps only these directories or files: absolute
  // paths for existing programs, and paths of `Env::storage` for others. All other files return to
  // what they were when the first process started that also starts at boot. Calls add up.
  void allow_recreation(HostId host, const std::vector<std::string>& volumes);
  bool allows_recreation(HostId host) const;
  // The same happens before each further start of this program, and does not count as a fault. The
  // other running processes of its host restart then. The host must allow recreation.
  void make_stateless(ProcessId process);

  // Does not start the process. Each start calls `program` again, with new random numbers.
  ProcessId add_process(HostId host, std::string name, Program program);
  const std::string& process_name(ProcessId process) const;
  HostId process_host(ProcessId process) const;
  std::size_t process_count() const noexcept;

  // Observers are called in the order in which they were added. They must outlive the world.
  void add_observer(Observer& observer);

  // ---- control of processes ----

  void start(ProcessId process);  // no effect if it already runs or its host has no power
  // From now on, the process does not start when its host boots.
  void disable_autostart(ProcessId process);
  // Cancels the program, which can take as long as it needs to end. A paused program is canceled
  // when it is resumed.
  void stop(ProcessId process);
  // SIGHUP for a C++ program: wakes each `ReloadSignal`, or stops a program that never had one.
  void reload(ProcessId process);
  // SIGKILL: the kernel closes the sockets, with FIN or RST like Linux. Then the coroutine frames
  // are destroyed, and their destructors no longer reach the network. Counts as a fault of the kind
  // `crash`.
  void kill(ProcessId process);
  // SIGKILL if the process runs, and a new start, like a supervisor. Does not count as a fault.
  void restart(ProcessId process);
  // SIGKILL if the process runs. Does not count as a fault.
  void terminate(ProcessId process);
  bool running(ProcessId process) const;
  bool is_draining(ProcessId process) const;  // see `Executor::Draining`
  // Whether the process is late now (`WorldOptions::lateness`), and for how long it has been so
  // since its start.
  bool is_late(ProcessId process) const;
  Duration time_late(ProcessId process) const;
  // Lets all processes that are late run their ready tasks at once, and returns false if there are
  // none. An observer may call it in `settled`, which is then called again.
  bool catch_up();
  // Whether a process was paused while it was late, and so cannot catch up yet.
  bool has_frozen_tasks() const;
  // As if the process had called `Probes::reached`. Observers may call it.
  void reached(ProcessId process, std::string_view probe);
  // What the process has published with `Probes::publish` since its start. It is empty while the
  // process is not running.
  const detail::PublishedState& state_of(ProcessId process) const;
  // The process whose code is running now, if any. Can be called in a signal handler.
  std::optional<ProcessId> current_process() const noexcept;
  // Destroys the coroutine frames of all programs, without network traffic and without calls of
  // observers. After that, objects that programs and observers use can be destroyed before the
  // world. The world cannot run again.
  void end_programs() noexcept;
  // The last port that the process listened on; 0 if there is none.
  std::uint16_t last_port(ProcessId process) const;
  // The ports of the host's listeners, and of its datagram sockets that are not ephemeral; sorted.
  std::vector<std::uint16_t> service_ports(HostId host) const;
  // The number of streams, listeners and datagram sockets that the process holds now.
  std::size_t open_sockets(ProcessId process) const;
  std::size_t live_fibers(ProcessId process) const;
  // Whether `peer` has joined a set of peers of `process`, and holds its end of that connection.
  bool has_joined(ProcessId process, ProcessId peer) const;
  // The number of ports with a listener, a datagram socket or a connection, including connections
  // in TIME_WAIT.
  std::size_t ports_in_use(HostId host) const;

  // All processes and sockets of the host end without sending anything. Counts as a fault of the
  // kind `power_loss`.
  void power_off(HostId host);
  void power_on(HostId host);  // does not start the processes
  bool powered(HostId host) const;

  // ---- faults ----

  // Puts a fault in place and counts it as injected, unless there is nothing to affect. The fault
  // lasts until its handle heals it or is destroyed.
  [[nodiscard]] InjectedFault inject(const LastingFault& fault);
  void inject(const InstantFault& fault);
  [[nodiscard]] InjectedFault inject(const detail::LaterFault& fault);
  void inject(const detail::Action& fault);
  const FaultCounts& fault_counts() const noexcept;

  // ---- links ----

  // If the MTU changes after the kernels have used the link, they do not notice it: packets that
  // are now too long are lost.
  void set_link(HostId from, HostId to, const LinkOptions& options);

  // ---- kernels: changes only affect new connections ----

  void set_tcp(HostId host, const TcpOptions& options);
  // Replaces these two of `WorldOptions`.
  void set_workers(unsigned workers, Duration longest_job);
  void set_ephemeral_ports(HostId host, PortRange ports);
  void set_disk(HostId host, const DiskOptions& options);

  // ---- time ----

  TimePoint now() const noexcept;
  // Calls `action` at that virtual time, before all other events at that time.
  void at(TimePoint when, std::function<void()> action);
  // Runs until that virtual time or a failure. Returns true if there was no failure.
  bool run_until(TimePoint until);
  // The same, until there are no more events.
  bool run_until_idle();
  // Ends the current run after the current event. For observers and actions.
  void interrupt() noexcept;

  // A set-up is a phase before time 0. The clocks of programs run, but `now`, and all times that
  // the world reports, stay 0 and then count from its end. Actions for later times wait until then.
  // Begin it before anything has run, and before the first call of `at`.
  void begin_set_up();
  // Runs the set-up until `interrupt`, a failure or the limit, and returns how long it took. During
  // it, all links and disks are fast and lose nothing.
  Duration run_set_up(Duration limit);

  void report_failure(std::string_view rule, std::string detail);
  const std::optional<WorldFailure>& failure() const noexcept;

  // From now on, all random numbers come from another seed: those of links, kernels and clocks, the
  // order of tasks and of simultaneous events, the firing of probes, and the random numbers of
  // programs, even from sequences that they already hold. Earlier decisions stay the same, as do
  // the options and the set of active probes. Call it between runs or in an action.
  void reseed(std::uint64_t seed);

  // ---- results ----

  WallTime wall_start() const noexcept;  // `WorldOptions::wall_start`

  const Trace& trace() const noexcept;
  // Receivers of each event of the trace and of each packet. There is at most one of each; null
  // removes it. It must outlive the world or be removed. Without one, an event or packet only costs
  // a branch.
  void watch_trace(TraceSink* sink) noexcept;
  void tap_packets(PacketTap* tap) noexcept;
  // Iterations of the event loop so far. Each adds one or more events to the trace.
  std::uint64_t events() const noexcept;
  // By the name of the site. Only contains sites that a program has passed.
  const std::map<std::string, ProbeCount, std::less<>>& probe_counts() const noexcept;
  // What power losses undid under `FileSystem::posix` and `FileSystem::ext4_xfs` would have kept,
  // such as "n1: `data/log` lost its name although the file was synced". At most the first 20.
  const std::vector<std::string>& posix_only_losses() const noexcept;
  // The number of connections that still exist in a kernel or have packets in flight.
  std::size_t live_connections() const noexcept;
  // The tasks of all running processes, to find out why a world is stuck.
  std::string task_tree() const;
  // The current state of a host as text: power, faults, processes with their tasks, streams.
  std::string tell_host(HostId host) const;
  std::uint64_t seed() const noexcept;  // the current one, see `reseed`

#if __has_include("piccolo/compat/world.inc")
#include "piccolo/compat/world.inc"
#endif

 private:
  friend struct DiskAccess;
  friend struct detail::FailureSource;
  friend class detail::FaultEffects;
  friend struct detail::Preemptions;
  friend struct detail::ProcessTasks;
  friend struct detail::ProgramCode;

  std::shared_ptr<WorldImpl> impl_;  // the only owner; handles of faults have weak pointers
};

}  // namespace piccolo
