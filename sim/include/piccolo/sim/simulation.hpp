#pragma once

// One run of a world, as the world's `build` function sees it: hosts, nodes, clients and
// invariants.
//
//   void build(Simulation& sim) {
//     auto& state = sim.keep<State>();
//     const HostId host = sim.add_host("n1");
//     sim.add_node(host, "n1", [](Env& env) { return my_node(env); });
//     sim.add_client("c1", [&state](Env& env) { return my_client(env, state); });
//     sim.always("one leader", [&state] { return state.leaders <= 1; });
//   }
//
// Phases of a run: all nodes and clients start. Faults affect the nodes for the scenario's
// duration. Then all hosts recover, or only a healthy subset, and the `eventually` conditions must
// be met. Finally all programs are asked to stop, and nothing may be left over. Clients that are
// unchanged programs stop before the nodes.
//
// An exception from a function that the world passes to this class fails the run, as `exception`.
//
// Single-threaded, like the world. Valid only during the run.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/parameters.hpp"

namespace piccolo::detail {
struct RunFacts;
}

namespace piccolo::sim {

// Returns whether the condition is true now. Called often, so keep it cheap. It must not change
// anything.
using Condition = std::function<bool()>;
// Returns the state to print when an invariant fails. Called at most once. May be null.
using State = std::function<std::string()>;

struct ClientOperation;  // in client_operation.hpp
struct Scenario;         // in scenario.hpp

// Builds one run of a world: you add its hosts, nodes, clients and invariants.
class Simulation {
 public:
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;

  // ---- settings of this run ----

  const Scenario& scenario() const noexcept;
  const Parameters& parameters() const noexcept;
  Duration duration() const noexcept;  // of the fault phase
  // Use it for all random choices in `build`. It depends only on the seed.
  const Random& random() const noexcept;
  // True if the scenario names hosts or nodes, in listed faults or in links between two hosts.
  // Their names must then not depend on the seed.
  bool hosts_are_named() const noexcept;

  // The links between hosts, chosen by the scenario or the seed: first the default link, then the
  // links that the scenario sets for two particular hosts.
  std::vector<LinkOptions> links() const;
  // Rejects a scenario that this world cannot run. `why` is one line that also says how to fix it.
  // The decision must not depend on the seed. `build` continues, but its world does not run.
  void refuse(std::string why);

  // ---- hosts and programs ----

  // Options of the network and all kernels. They override the choices of the seed, and the scenario
  // overrides them. Set them before you add the first host. If `tcp` has its default value, the
  // seed chooses the kernel settings; to use the Linux defaults for a host, call `world().set_tcp`.
  WorldOptions& options() noexcept;
  // For everything that this class does not offer. Add hosts and processes with the functions
  // below.
  World& world();

  // Adds a host that faults can affect. The seed chooses its kernel settings.
  HostId add_host(std::string name);
  // Adds a program under test. It starts with the run, and again after a crash or a power loss.
  // `program` is called for each start.
  ProcessId add_node(HostId host, std::string name, Program program);
  // Adds a client on a host of its own. Faults only affect its links to the nodes. Add clients
  // after all hosts and nodes.
  ProcessId add_client(std::string name, Program program);
  // Adds a client on a host of nodes. It shares their disk, and gets the faults of a node. Add it
  // after all nodes, and before the clients that have their own hosts.
  ProcessId add_client_on(HostId host, std::string name, Program program);
  // Adds a program that prepares or checks the others. Only `World::start` starts it, and no fault
  // is aimed at it. Add helpers and their hosts after all clients.
  ProcessId add_helper(HostId host, std::string name, Program program);
  HostId add_helper_host(std::string name);  // its links are fast

  // Adds a phase before time 0 (`World::begin_set_up`), without faults. Only what `begin` starts
  // runs in it. It ends when `is_done` is true; then all other nodes and clients start. If it is
  // not done in time, the run is rejected with the text of `state`. A crash rejects it, too.
  void set_up(Duration within, std::function<void()> begin, Condition is_done, State state);
  bool is_setting_up() const noexcept;

  // Names a role at which faults can be aimed: `kill leader, restart in 1s`. `holders` returns the
  // nodes or clients that have it now, and must not change anything. A fault hits one of those that
  // are running. The name is one word, and not that of a host or process.
  void role(std::string name, std::function<std::vector<ProcessId>()> holders);
  // Says how much useful work the system has done so far, such as the number of operations that
  // clients got acknowledged. `count` must never fall, and must not change anything. In most seeds,
  // random faults wait until it is above 0; without this call, until a role has a holder. Reports
  // say in how many runs it rose during the faults. If it stays 0 in all runs, a campaign does not
  // pass (exit code 6).
  void progress(std::function<std::uint64_t()> count);
  // Allows rolling upgrades of a node. An upgrade stops it, calls `switch_version`, and starts it
  // again, at most once in a run. From then on, the node's `Program` must run the new version.
  void upgradable(ProcessId node, std::function<void()> switch_version);
  // Lets faults start a helper while the node runs, such as one that makes it reload. They come on
  // top of the other kinds: `run action #2 of n1` starts the second one of that node.
  void add_action(ProcessId node, ProcessId helper);
  // Adds an action that sends SIGHUP to a C++ node: see `ReloadSignal`. It is a helper, so call
  // this after adding all clients.
  void add_reloads(ProcessId node);

  // Creates an object that lives until all programs have been destroyed. Programs and invariants
  // can share it, and it can be an observer for `world().add_observer`. A stream or task that a
  // program leaves in it counts as a leak.
  template <class T, class... Arguments>
  T& keep(Arguments&&... arguments) {
    std::shared_ptr<T> object;
    if constexpr (std::is_nothrow_destructible_v<T>) {
      object = std::make_shared<T>(std::forward<Arguments>(arguments)...);
    } else {
      object.reset(new T(std::forward<Arguments>(arguments)...), [this](T* each) {
        try {
          delete each;
        } catch (...) {
          destructor_threw();
        }
      });
    }
    T& kept = *object;
    keep_object(std::move(object));
    return kept;
  }

  // ---- the real machine ----

  // No fault reaches a real file, socket or thread. So if a C++ node, client or helper uses one,
  // even through a library, reports warn with the stack of the system call, and `--strict` exits
  // with 6. Each of these functions allows one kind. Reading files, printing, and all code outside
  // of programs, such as `build`, invariants and observers, are always allowed. A connection or
  // datagram that would leave the loopback is refused and fails the run.
  void allow_real_files() noexcept;
  void allow_real_sockets() noexcept;
  void allow_real_threads() noexcept;  // and child processes

  // ---- invariants; each needs a unique name, which reports print ----

  // Checked after every event in which a program ran, until the programs are asked to stop.
  void always(std::string name, Condition holds, State state = nullptr);
  void never(std::string name, Condition happens, State state = nullptr);
  // Must be true at some moment after the fault phase, at most `within` after its end.
  // `Scenario::recovery_timeout` replaces `within`.
  void eventually(std::string name, Duration within, Condition comes_true, State state = nullptr);
  // The `eventually` condition "all peers meet again": each of these nodes has joined a `PeerSet`
  // or `rpc::PeerSet` of each other one. Without a list, it is about all nodes added so far. If
  // only a healthy subset recovers, the others are left out.
  void peers_meet_again(Duration within, std::vector<ProcessId> nodes = {});
  // Should be true in at least one run of a campaign; otherwise the campaign prints a warning.
  // Programs can also report it with `Probes::reached`; `happens` may then be null.
  void sometimes(std::string name, Condition happens = nullptr);
  // A campaign does not pass (exit code 6) unless `is_met` is true in at least one of the runs that
  // make this call. It is called once, after the run. `complaint` is one line that says what was
  // never tested. A shard or a single run only warns. Can be called during the run.
  void require_in_some_run(std::string complaint, Condition is_met);
  // The same, but the campaign only warns, unless it has `--strict`.
  void expect_in_some_run(std::string warning, Condition is_met);
  // Called after all programs have stopped. Returns an empty string, or what is wrong.
  void at_end(std::string name, std::function<std::string()> complaint);
  // The process must not have more sockets than `most`: streams, listeners and datagram sockets.
  void limit_sockets(ProcessId process, std::size_t most);

  // Declares that the set-up is wrong if this `eventually` condition fails even without faults. A
  // campaign then stops with exit code 2.
  void precondition(std::string invariant);

  // For observers: reports that an invariant has failed, with the state to print. The run ends,
  // except in `piccolo run` if the failure is one of `Scenario::known`.
  void violated(std::string_view invariant, std::string detail);
  // The same for a failure whose cause lies earlier, such as a write that was acknowledged at
  // `cause_at` and is missing now. The report shows the faults and the output around that time.
  void violated_since(TimePoint cause_at, std::string_view invariant, std::string detail);
  // Call it after reporting a failure of `invariant` that is about one value, such as a lost write.
  // Commands then repeat the run, and show the messages and files that contained this text.
  void name_value(std::string_view invariant, std::string value);
  // For observers: reports that something did not happen in time, as `eventually` does. The run
  // ends.
  void timed_out(std::string_view invariant, std::string detail);
  // For observers: adds to how often a check was evaluated, which summaries list. `during_faults`
  // of these `times` were about the fault phase. The invariants above are counted automatically.
  void evaluated(std::string_view check, std::uint64_t times, std::uint64_t during_faults);
  // For observers: a check depends on when this process acts. If it is a client, a pause of
  // `any-client` does not hit it from now on, so themes do not pause it.
  void depends_on_timing(ProcessId process) noexcept;
  // For observers: reports a mistake of the user. The run ends, and a campaign stops with exit code
  // 2. The first line of `why` has the place, the cause and the fix.
  void reject(std::string why);

  // Reports put all failures of this invariant into one group, whatever their details say.
  void group_by_name(std::string invariant);

  // ---- recovery ----

  // Declares that any group of at least `hosts_min` hosts of the nodes must make progress without
  // the others. In half of the runs, only such a healthy subset recovers after the fault phase, and
  // the other hosts stay faulty.
  void healthy_subset(std::size_t hosts_min) { core_of(hosts_min); }
  // Whether the host recovered. True for all hosts unless only a healthy subset did.
  bool is_healthy(HostId host) const noexcept { return in_core(host); }
  bool healed() const noexcept;  // whether the fault phase is over
  // `action` is called when the fault phase ends.
  void at_heal(std::function<void()> action);
  // How long the process has been paused since that time.
  Duration paused(ProcessId process, TimePoint since) const;

  // Each program must end within this time after it is asked to stop, or `clean_stop` fails.
  // Without this call the time is one second, except that an unchanged program
  // (`posix::executable`) gets ten seconds and is then killed, which is no failure.
  // `Scenario::stop_timeout` replaces the times. Orderly closes and the default grace of a server
  // do not count, up to two minutes.
  void set_stop_timeout(Duration timeout) noexcept { set_stop_patience(timeout); }
  // The time after which this unchanged program is killed. It replaces `Scenario::stop_timeout`.
  void set_stop_timeout(ProcessId process, Duration timeout);
  // The workers of each process for `offload`, by default four as in `RealOptions`, and the longest
  // time that a job takes. Most seeds choose much shorter times. Without this call, jobs get
  // shorter as the queue grows, so that even a burst ends within 200 ms.
  void set_workers(unsigned workers, Duration longest_job = WorldOptions().longest_job);
  // Asks an unchanged program to stop, and kills it after its timeout. Its exit code is ignored.
  void stop(ProcessId process);

  // ---- output ----

  // A number for reports, summed over all runs of a campaign. `value` is called after the run.
  void counter(std::string name, std::function<std::uint64_t()> value);
  // Adds a warning of one line to reports, which count the runs that have it.
  void warn(std::string text);
  // The same for something that the user will want to replay: reports name its lowest seed.
  void warn_with_seed(std::string text);
  // If the run fails, the failure's text ends with the line that `line` returns, unless it is
  // empty.
  void hint(State line);
  // Adds a line to reports that states a fact, such as what a run has left out, and is no warning.
  // `text` is called after the run, and may return an empty string.
  void remark(std::function<std::string()> text);
  // A fact by which runs can be compared: `RunTotals::observations` says whether all runs agree on
  // it. `value` is called after the run, and returns an empty string if the run has none.
  void observe(std::string name, std::function<std::string()> value);
  // Recordings get these operations after the run, for `--knossos` and `--elle`. The vector must
  // live as long as the objects of `keep`.
  void export_operations(const std::vector<ClientOperation>& operations) noexcept;
  // Shows messages as text in the log, the report page and the exports. `text` gets all bytes of
  // one write or datagram, even if the network splits them; for `Stream::write_message`, they begin
  // with the four bytes of its prefix. It returns an empty string for bytes that it does not know.
  // Longer results are cut off at 200 characters, and an exception is shown in place of the text.
  // It must not change anything, and is only called for runs that are printed or recorded.
  // With a `port`, it only gets the traffic of servers on that port. If a world has several
  // functions, the first text counts. Call it in `build`.
  void describe_messages(std::function<std::string(std::string_view bytes)> text,
                         std::uint16_t port = 0);
  // Adds a line to the log of the run.
  void note(std::string_view text) const;
  // Whether the log is printed or recorded. In a campaign it is not, so you can skip the work of
  // creating a line.
  bool is_logging() const noexcept;

  // ---- earlier names ----

  void core_of(std::size_t hosts_min);                 // the earlier name of `healthy_subset`
  bool in_core(HostId host) const noexcept;            // the earlier name of `is_healthy`
  void set_stop_patience(Duration patience) noexcept;  // the earlier name of `set_stop_timeout`

  // ---- for Piccolo's own components ----
  // These are kept for compatibility. Add new ones to `RunFacts`, not to this class.

  piccolo::detail::RunFacts& facts() noexcept;
  // This `eventually` or `at_end` check is not counted automatically, because it calls `evaluated`.
  void counts_itself(std::string invariant);
  void ceases_to_depend_on_timing(ProcessId process) noexcept;  // undoes `depends_on_timing`
  // `Scenario::known` also matches a failure that contains `text` with `alias` in its place.
  void known_alias(std::string text, std::string alias);

  class Impl;
  explicit Simulation(Impl& impl) noexcept : impl_(impl) {}  // for `run_world` only

#if __has_include("piccolo/compat/simulation.inc")
#include "piccolo/compat/simulation.inc"
#endif

 private:
  void keep_object(std::shared_ptr<void> object);
  void destructor_threw();

  Impl& impl_;
};

}  // namespace piccolo::sim
