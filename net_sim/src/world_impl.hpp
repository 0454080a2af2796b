#pragma once

// The inside of a world, as its parts see it.

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "datagram.hpp"
#include "disk/disk_faults.hpp"
#include "disk/volume.hpp"
#include "event_queue.hpp"
#include "host_clock.hpp"
#include "link.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_sim/detail/failure_source.hpp"
#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"
#include "piccolo/net_sim/detail/program_code.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "piccolo/net_sim/world.hpp"
#include "slot_list.hpp"
#include "tcp/tcp_end.hpp"
#include "wide_fault.hpp"

namespace piccolo {

class ActiveFilter;
class SimListener;
struct ProcessInstance;

inline constexpr HostId nowhere = static_cast<HostId>(-1);

inline std::uint64_t link_id(HostId from, HostId to) noexcept {
  return (static_cast<std::uint64_t>(from) << 32U) | to;
}

// See `DeadAddress`.
struct DeadNetwork {
  std::uint8_t number = 0;
  bool refuses = false;
};

// See `World::allow_recreation`.
struct Recreation {
  std::vector<std::string> volumes;
  bool has_started = false;
  std::shared_ptr<const Volume> first_files;  // null: the disk was not used before the first start
};

// A simulated machine, with the tables of its kernel.
struct Process;

struct Host {
  HostId id = 0;
  std::string name;
  Address v4;
  Address v6;
  std::vector<std::reference_wrapper<Process>> processes;
  bool up = true;
  bool takes_all = true;  // packets that arrive need not be examined; see `review_faults`
  TcpOptions tcp;
  PortRange ephemeral_ports;
  DiskOptions disk;
  DiskFaults disk_faults;
  FileFaults file_faults;
  HostClock clock;
  TimePoint booted_at;                                   // on its own clock
  std::function<void()> wall_clock_stepped;              // see piccolo/net_sim/host_info.hpp
  std::multimap<std::uint16_t, SimListener*> listeners;  // by port
  // Identifies a connection of this host.
  struct StreamKey {
    std::uint16_t local_port = 0;
    Endpoint remote;
    Address local;
    auto operator<=>(const StreamKey&) const noexcept = default;
  };
  // All connections, including those in TIME_WAIT.
  std::map<StreamKey, TcpEnd*, std::less<>,
           block_pool::Allocator<std::pair<const StreamKey, TcpEnd*>>>
      streams;
  SlotList<TcpEnd, &TcpEnd::host_slot> ends;
  std::multimap<std::uint16_t, SimDatagram*> datagram_sockets;  // by port
  std::uint64_t boots = 0;
  std::uint64_t flows = 0;        // the key of `flow`
  std::shared_ptr<Volume> files;  // see piccolo/net_sim/host_state.hpp; null: not used
  HostStates states;
  detail::HostLimits limits;
  std::unique_ptr<Recreation> recreation;  // null: it cannot be recreated

  // ---- faults ----
  std::uint32_t refusing = 0;  // number of faults in place
  // Faults that wait for a segment to this host, by a number that identifies them.
  struct MessageCut {
    Hup::InsideMessage fault;
    std::shared_ptr<detail::WatchedFault> watched;  // can be null
  };
  std::map<std::uint64_t, MessageCut> message_cuts;
  std::uint64_t message_cuts_made = 0;
  std::uint32_t short_io = 0;                          // number of faults in place
  std::map<std::uint16_t, std::uint32_t> taken_ports;  // number of faults in place, by port
  std::uint64_t drifts = 0;                            // number of clock drifts so far
  std::shared_ptr<const NameTrouble> name_trouble;     // null: its name can be looked up
  std::vector<std::shared_ptr<ActiveFilter>> filters;  // of links to and from this host
  std::vector<DeadNetwork> dead_networks;              // those that its name has now
  std::uint32_t dead_networks_added = 0;
  std::uint32_t moves = 0;     // number of new addresses so far
  bool has_dead_ends = false;  // some packets for it can belong to a dead address or flow
  FaultKind off_by = FaultKind::power_loss;
  std::optional<TimePoint> suspended_at;
  std::uint64_t suspensions = 0;  // so far
  Duration suspended_since_boot{0};

  // Call it after a change of one of these members.
  void review_faults() noexcept {
    takes_all = up && !suspended_at && filters.empty() && !has_dead_ends;
  }

  // An address contains the host's number, counted from 1, and that of a network: 10.NETWORK.x.y.
  // A host begins in network 0, and gets each new address in the next one. Dead addresses of its
  // name are in the networks from `first_dead_network` on, which /etc/gai.conf of posix prefers.
  static constexpr std::uint8_t first_dead_network = 192;
  static Address v4_of(HostId host, std::uint8_t network = 0) noexcept;
  static Address v6_of(HostId host, std::uint8_t network = 0) noexcept;
  static std::size_t number_in(const Address& address) noexcept;
  static std::uint8_t network_in(const Address& address) noexcept;
  // Whether it is an earlier address of the host, or a dead one of its name.
  bool was_reached_at(const Address& address) const noexcept;

  bool owns(const Address& address) const noexcept {
    return address.is_loopback() || address == v4 || address == v6;
  }
  std::vector<Address> addresses() const;
  std::vector<Endpoint> endpoints(std::uint16_t port) const {
    return {Endpoint(v4, port), Endpoint(v6, port)};
  }
  // A random number for all packets between two endpoints.
  std::uint64_t flow(const Endpoint& local, const Endpoint& remote) const noexcept;
  // The listener that receives a SYN for `local`. An exact address takes precedence over a
  // wildcard.
  SimListener* listener_for(const Endpoint& local, const Endpoint& remote) const noexcept;
  // The same for a datagram. Skips sockets that are connected to another peer.
  SimDatagram* datagram_socket_for(const Endpoint& local, const Endpoint& remote) const noexcept;
};

struct Process {
  ProcessId id = 0;
  HostId host = 0;
  std::string name;
  Program program;
  std::uint64_t starts = 0;
  bool autostarts = true;       // when its host boots
  std::uint16_t last_port = 0;  // the last port that it listened on; 0: none yet
  bool awaits_upgrade = false;  // its next start is the first of a new version
  bool is_stateless = false;
  bool needs_reset = false;  // it is stateless, and has run with the present files
  std::unique_ptr<ProcessInstance> alive;
  detail::PublishedState state;
  std::shared_ptr<Volume> files;  // null until the program uses its folder

  Volume& volume() {
    if (files == nullptr) files = std::make_shared<Volume>();
    return *files;
  }
};

// Connects from one host to another.
struct Connects {
  std::uint64_t begun = 0;
  bool has_looked_up = false;
  std::set<std::uint64_t> refused;  // by number, from 1
};

// An action passed to `World::at`.
struct ScriptedAction final : Event {
  WorldImpl* world = nullptr;
  std::function<void()> action;
  void fire() noexcept override;

  static void* operator new(std::size_t bytes) { return block_pool::allocate(bytes); }
  static void operator delete(void* memory, std::size_t bytes) noexcept {
    block_pool::deallocate(memory, bytes);
  }
};

// Passes the trace to the sink of `World::watch_trace`, as code that is not part of a program.
struct SinkOutsideProgram final : TraceSink {
  explicit SinkOutsideProgram(detail::ProgramCode& of) noexcept : code(of) {}
  void recorded(std::uint64_t number, const TraceEvent& event) noexcept override;
  void woke(std::uint32_t process, const Executor& executor) noexcept override;

  detail::ProgramCode& code;
  TraceSink* sink = nullptr;
};

class WorldImpl : public std::enable_shared_from_this<WorldImpl> {
 public:
  WorldImpl(std::uint64_t seed, const WorldOptions& options);
  ~WorldImpl();
  WorldImpl(const WorldImpl&) = delete;
  WorldImpl& operator=(const WorldImpl&) = delete;

  // ---- events ----
  // Orders simultaneous events. Except with `fifo`, the order is random: `coordinate` is a random
  // number that depends on the seed, the owner of the event and its number. This also applies to
  // `pct`. Its priorities are for fibers, which compete as long as they are ready. Two events
  // compete only for a moment, and a network that always prefers one of them would hide bugs that
  // need both orders.
  std::uint64_t tie(std::uint64_t coordinate) noexcept;
  void schedule(Event& event, TimePoint at, std::uint64_t tie_key) {
    queue.schedule(event, {at, tie_key});
  }
  // The same with `tie(mix(key, subject))`, for a timer that is usually set again before it fires.
  void schedule_mixed(Event& event, TimePoint at, std::uint64_t key, std::uint64_t subject) {
    if (options.ready_order == ReadyOrder::fifo) return schedule(event, at, tie(0));
    queue.schedule_mixed(event, at, key, subject);
  }
  [[gnu::always_inline]] void record(EventKind kind, std::uint64_t subject, std::uint64_t a = 0,
                                     std::uint64_t b = 0, std::uint64_t c = 0) noexcept {
    trace.record(now, kind, subject, a, b, c);
  }
  void at(TimePoint when, std::function<void()> action);
  // Inlines all that it calls, except for the rare steps that are marked `noinline`.
  [[gnu::flatten]] bool run_until(TimePoint until, bool to_the_end);
  // set_up.cpp
  bool is_setting_up() const noexcept { return trace.origin() == TimePoint::max(); }
  void at_since_origin(TimePoint when, std::function<void()> action);
  Duration run_set_up(Duration limit);
  void settle();
  std::string tasks() const;  // of all running processes
  void drain();
  // Until it has none that is ready, or is late or paused. Returns false if it spins.
  bool run_tasks(ProcessInstance& instance);
  [[gnu::noinline]] void fail_as_endless();
  [[gnu::noinline]] void fail_as_spinning(const ProcessInstance& instance);
  std::uint64_t turns_left() const noexcept;
  void fail(detail::FailureSource source, std::string_view rule, std::string text,
            std::string cause = {});
  void fail_as_exception(std::string text, std::optional<ProcessId> process = {});

  // ---- faults ----
  // Count and record a fault.
  void fault_begins(FaultKind kind, std::uint64_t subject, std::int64_t amount = 0) noexcept;
  void fault_ends(FaultKind kind, std::uint64_t subject, std::int64_t amount = 0) noexcept;
  void took_effect(FaultKind kind, const detail::EffectSite& site,
                   std::uint64_t times = 1) noexcept {
    faults[kind].observed += times;
    if (times > 0 && effects.watches(kind)) effects.add(kind, site, trace.since_origin(now));
  }
  // The handle of a fault that `heal` ends.
  InjectedFault handle(std::function<void()> heal) { return {weak_from_this(), std::move(heal)}; }
  // The same, and also records the beginning and the end of the fault.
  template <class Heal>
  InjectedFault lasting_fault(FaultKind kind, std::uint64_t subject, std::int64_t amount,
                              const Heal& heal) {
    fault_begins(kind, subject, amount);
    return handle([=, this] {
      fault_ends(kind, subject, amount);
      heal();
    });
  }
  // The same for a fault of a running process. The fault ends with the process, so `heal` is only
  // called if the process was not restarted.
  template <class Heal>
  InjectedFault lasting_fault(Process& target, FaultKind kind, const Heal& heal) {
    fault_begins(kind, target.id);
    return handle([=, this, &target, starts = target.starts] {
      if (!target.alive || target.starts != starts) return;
      fault_ends(kind, target.id);
      heal(*target.alive);
    });
  }

  // ---- lookup by number; aborts if this world has no such host or process ----
  Host& host(HostId id);
  Process& process(ProcessId id);

  // ---- network ----
  static void check(const LinkOptions& options);
  static void check(const TcpOptions& tcp);
  static void check(PortRange ports);
  static void check(const DiskOptions& disk);
  // wide_fault.cpp
  Link& link(HostId from, HostId to);         // creates it at its first use
  bool is_cut(HostId from, HostId to) const;  // does not create the link
  [[nodiscard]] std::function<void()> add_wide_fault(WideFault fault);  // returns what ends it
  Segment& new_segment(Connection& connection);  // counts as in flight until `recycle`
  bool is_refused(HostId from, HostId to, const Connection& connection) const;
  void answer_syn(TcpEnd& server, const Segment& syn);
  [[gnu::noinline]] void add_free_segment();
  void recycle(Segment& segment) noexcept;
  HostId host_of(const Address& address, HostId seen_from) const;
  void note_reapable(Connection& connection);
  [[gnu::noinline]] void list_for_reaping(Connection& connection);
  [[gnu::noinline]] void reap();
  Connection& new_connection(ConnectionId id);

  // ---- hosts and processes ----
  void power_on(Host& host);
  // Its processes and sockets end without sending anything. Its files are not affected.
  void switch_off(Host& host, FaultKind why);
  void boot(Host& host);  // switches it on, and starts its processes
  void wake(Host& host);  // no effect unless it is suspended
  void start(Process& process);
  [[gnu::noinline]] void end(Process& process, bool killed);
  void close_sockets(Process& process);
  // faults/addresses.cpp: the next addresses that are not fixed ones of other hosts.
  void move_to_next_network(Host& host);
  // faults/recreate.cpp, for hosts that can be recreated.
  void prepare_files_for_start(Process& process);
  void reset_stateless_after_exit(Process& process);  // of an existing program that will restart
  void end_programs() noexcept;
  // Random numbers are functions of keys that links, kernels, clocks and executors hold. Only these
  // keys change, so a draw costs the same in a world that was reseeded.
  void reseed(std::uint64_t seed);

  template <class Call>
  void observe(Call call) {
    const detail::OutsideProgram outside(code);
    for (Observer* const observer : observers) {
      try {
        call(*observer);
      } catch (...) {
        observer_threw(*observer);
      }
    }
  }
  // For events of a stream. Describes the stream once for all observers.
  template <class Call>
  void observe(const TcpEnd& of, Call call) {
    if (!observers.empty()) observe_stream(of, call);
  }
  template <class Call>
  [[gnu::noinline]] void observe_stream(const TcpEnd& of, const Call& call) {
    const StreamEnd end = of.describe();
    observe([&](Observer& observer) { call(observer, end); });
  }
  // Call it while the exception is handled.
  [[gnu::cold, gnu::noinline]] void observer_threw(const Observer& observer);

  std::uint64_t seed;
  WorldOptions options;
  Random random;
  const Random sites;      // decides for the whole run which sites of probes are on
  std::uint64_t salt = 0;  // mixed into all random numbers of programs
  TimePoint now;
  EventQueue queue;
  std::uint64_t events = 0;
  std::uint64_t sequence = 0;
  std::uint64_t scripted = 0;
  std::vector<std::pair<TimePoint, std::function<void()>>> after_set_up;
  std::uint64_t resumed = 0;  // resumptions of fibers since the clock last advanced
  bool stirred = false;       // since the last `settled`, a program ran or was affected
  bool interrupted = false;
  bool programs_ended = false;  // for good, so faults no longer heal
  std::map<std::string, ProbeCount, std::less<>> probe_counts;
  detail::ProgramCode code;
  SinkOutsideProgram outside_sink{code};
  Trace trace;
  PacketTap* tap = nullptr;
  FaultCounts faults;
  detail::Preemptions preemptions;
  std::vector<std::string> posix_only_losses;
  std::optional<WorldFailure> failure;
  detail::FailureSource failure_source;
  std::vector<Observer*> observers;
  HostStates states;  // see piccolo/net_sim/detail/world_state.hpp
  std::deque<Host> hosts;
  std::map<std::string, HostId, std::less<>> host_by_name;
  std::map<std::string, std::vector<HostId>, std::less<>> shared_names;
  std::map<Address, HostId> fixed_addresses;
  std::uint64_t shared_lookups = 0;
  std::unordered_map<std::uint64_t, std::unique_ptr<Link>> links;
  std::vector<Link*> all_links;  // the same, oldest first
  std::list<WideFault> wide_faults;
  std::map<std::uint64_t, Connects> connects;  // by link
  std::deque<Process> processes;
  // Ended processes with sockets that something outside of them still holds.
  std::vector<std::unique_ptr<ProcessInstance>> survivors;
  std::vector<ProcessInstance*> runnable;
  std::vector<std::unique_ptr<ScriptedAction>> script;
  SlotList<Connection, &Connection::world_slot> connections;
  std::vector<Connection*> maybe_finished;
  std::vector<std::unique_ptr<Segment>> segments;
  Segment* free_segments = nullptr;
  Datagrams datagrams;
  detail::FaultEffects effects;
};

}  // namespace piccolo
