#pragma once

// The state of a simulation: the world that `build` describes, and the checks during the run.

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "faults/cast.hpp"
#include "faults/families.hpp"
#include "faults/fault_schedule.hpp"
#include "faults/seed_choices.hpp"
#include "piccolo/sim/run_observer.hpp"
#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/simulation.hpp"
#include "run/address_hints.hpp"
#include "run/clean_restarts.hpp"
#include "run/client_connections.hpp"
#include "run/error_lines.hpp"
#include "run/failover_meter.hpp"
#include "run/fault_history.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/program_output.hpp"
#include "run/real_calls/real_call_guard.hpp"
#include "run/run_depth.hpp"
#include "run/run_evidence.hpp"
#include "run/run_facts.hpp"
#include "run/run_phase.hpp"
#include "run/run_policy.hpp"
#include "run/run_verdict.hpp"

namespace piccolo::sim {

// A host that does not recover after the fault phase.
struct BrokenHost {
  enum class Way : std::uint8_t { without_power, cut_off, paused, unheard, deaf, killed };
  HostId host = 0;
  Way way = Way::without_power;
};

struct PauseSpan {
  ProcessId process = 0;
  TimePoint from;
  TimePoint until;
};

// "`source` threw: …", for the exception that is being handled.
std::string exception_text(std::string_view source);

// With listed faults, no kind is enabled.
SeedChoices choices_of(const Scenario& scenario, std::uint64_t seed);

class Simulation::Impl final : public Observer, public FaultSchedule::Listener {
 public:
  Impl(const WorldDescription& description, const Scenario& scenario, std::uint64_t seed,
       RunObserver* watcher);
  // Destroys programs and kept objects before the world, because they can refer to it.
  ~Impl() override;
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  // Builds the world and applies the scenario. Returns what is wrong with the scenario, if
  // anything.
  std::optional<std::string> build();
  FaultScene scene() const;
  // Listed faults, or random ones of `choices`. `known` is `scene()`, with what the run has shown.
  FaultPlan plan(FaultScene known) const;
  // The first faults of that plan, if it is random: those that begin before the system works.
  FaultPlan early_faults(const FaultScene& known) const;
  void set_clocks_right();
  // For `Scenario::passes`. The first ends the fault phase once it has been calm for too long. The
  // second ends all faults, and lets no other begin.
  void limit_calm();
  void end_all_faults();
  // Whether only listed faults can make its network slow.
  bool is_network_calm() const;
  // Continues with the random numbers and the choices of this seed. Links and task order stay.
  void reseed(std::uint64_t to);
  // Whether the faults of this run wait until the system works, and whether it does now.
  bool faults_wait() const { return choices.faults_wait && can_faults_wait(); }
  bool can_faults_wait() const;
  bool is_working() const;

  World& world();
  void fail(std::string_view invariant, std::string detail, bool liveness,
            std::optional<ProcessId> process = {});
  void reject(std::string why);
  // Call it while an exception is handled. Fails the run, unless the exception cannot be the
  // user's; then throws it again. `source` and `name`, which may be empty, say which function threw
  // it.
  [[gnu::cold]] void fail_or_rethrow(std::string_view source, std::string_view name = {});
  // Calls a function of the user. If that throws, fails the run and returns a default value.
  template <class Value>
  Value attempt(std::string_view source, std::string_view name,
                const std::function<Value()>& function) {
    try {
      return function();
    } catch (...) {
      fail_or_rethrow(source, name);
    }
    return Value();
  }
  Duration stop_timeout_of(ProcessId process) const;
  void limit_stop(ProcessId process);  // kills it after that time
  void kill_after(ProcessId process, Duration time);
  void stop(ProcessId process);
  void kill_unstopped(ProcessId process);
  // Like `fail`, for a check whose failure leaves the world able to run. A world of
  // programs continues if the failure is known.
  void fail_check(std::string_view invariant, std::string detail,
                  std::optional<TimePoint> cause_at = {});
  // Whether notes are printed or recorded.
  bool is_logging() const noexcept { return watcher != nullptr && watcher->listens(); }
  void note(std::string_view text);
  void warn(std::string text, bool only_if_always);
  // Calls the functions that the world wants called after the run. They can still fail it.
  RunTotals measure();
  RunResult result(RunTotals measured) const;

  // ---- invariants ----
  struct Invariant {
    std::string name;
    Condition condition;
    State state;
    bool broken_when = false;  // the invariant fails if the condition returns this
  };
  struct Eventually {
    std::string name;
    Duration within;
    Condition condition;
    State state;
    bool met = false;
    bool is_declared = true;  // by the world, and not by `RunFacts::await`
  };
  struct Sometimes {
    std::string name;
    Condition condition;
    bool seen = false;
    RunDepth::Phases phases = {};  // in which it was seen
  };
  struct AtEnd {
    std::string name;
    std::function<std::string()> complaint;
  };
  struct SetUp {
    Duration within;
    std::function<void()> begin;
    Condition is_done;
    State state;
  };
  void claim_name(const std::string& name);
  void see(std::string_view name);
  bool all_met() const noexcept;
  static std::string tell(const State& state);

  void process_started(ProcessId process) override;
  void process_ended(ProcessId process, bool killed) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void listening(ProcessId process, const Endpoint& local) override;
  void connect_failed(ProcessId process, const Endpoint& remote, const std::error_code&) override;
  void name_unknown(ProcessId process, std::string_view name) override;
  void connected(const StreamEnd& end) override;
  void accepted(const StreamEnd& end) override;
  void datagram_sent(ProcessId process, const Endpoint&, const Endpoint& to,
                     std::span<const std::byte>) override;
  void datagram_received(ProcessId, const Endpoint& from, const Endpoint&,
                         std::span<const std::byte>) override;
  void storage_begun(ProcessId process, const StorageRequest& request) override;
  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& code) override {
    begun_faults_.storage_used(*the_world, process, path, request, code);
  }
  // The files that a build with `--coverage` writes at each exit would crowd out the program's own.
  void disk_lost(ProcessId process, std::string_view what) override {
    if (!what.contains(".gcda`"))
      begun_faults_.lost(the_world->process_host(process), what, the_world->now());
  }
  void disk_damaged(ProcessId, std::string_view what) override {
    begun_faults_.damaged(what, the_world->now());
  }
  void misused(ProcessId process, std::string_view what) override;
  void scope_not_joined(ProcessId process, std::string_view what) override;
  void reached(ProcessId process, std::string_view name) override;
  void program_started(ProcessId process) override { output.started(process); }
  void program_loaded(ProcessId, std::string_view path) override { output.loaded(path); }
  void program_printed(ProcessId process, std::string_view line) override;
  void program_exited(ProcessId process, int code) override;
  void program_refused(ProcessId process, std::string_view call) override {
    output.refused(process, call);
  }
  void program_probed(ProcessId process, std::string_view call) override {
    output.probed(process, call);
  }
  void program_hit_limit(ProcessId process, std::string_view what) override {
    output.hit_limit(process, what);
  }
  bool tolerates_crash(ProcessId process, std::string_view what) override;
  void run_failed() override;
  void settled() override;
  bool is_awaiting_programs() const;

  void fault_began(const Fault& fault, TimePoint until) override;
  void fault_ended(const Fault& fault) override;
  void fault_skipped(const SkippedFault& skipped) override;

  AssertionTrap trap;      // first, so that it outlives all mocks
  Simulation face{*this};  // the interface for `build` and the code of the world
  const WorldDescription& description;
  Scenario scenario;  // `settled`: with parameters and duration
  const RunPolicy policy = policy_of(description, scenario);
  const std::uint64_t seed;
  SeedChoices choices = choices_of(scenario, seed);
  const LinkOptions drawn_link = choices.link;
  RunObserver* const watcher;
  const Random random;
  WorldOptions options;
  std::vector<std::string> early_notes;  // added before the world was created
  const std::int64_t frames_before;      // coroutine frames on this thread before the run
  std::vector<std::shared_ptr<void>> kept;
  Cast cast;
  Activity activity;
  FaultResolver resolver{cast, activity};
  std::optional<FaultSchedule> schedule;  // outlives the world
  std::optional<FailoverMeter> failover_meter;
  std::optional<World> the_world;
  RealCallGuard guard;
  std::vector<HostId> hosts;         // of nodes
  std::vector<ProcessId> processes;  // of nodes, then of clients
  std::size_t nodes = 0;
  Duration slowest_sync{0};  // of the disks of nodes
  std::vector<ProcessId> helpers;
  std::size_t helper_hosts = 0;
  std::optional<SetUp> set_up;
  std::uint64_t progress_of_setup = 0;  // does not show that the clients work
  bool is_catching_up = false;          // the invariants wait for the tasks of late processes
  std::map<ProcessId, Duration> stop_timeouts;
  std::set<ProcessId> stopping;               // by `Simulation::stop`, and not ended yet
  std::map<ProcessId, TimePoint> kill_times;  // of some of these
  CleanRestarts restarts{*this};
  std::vector<Invariant> invariants;
  std::deque<Eventually> eventuals;
  std::deque<Sometimes> possibilities;
  std::vector<AtEnd> end_checks;
  std::set<std::string, std::less<>> names;
  std::set<std::string, std::less<>> uncounted;  // see `Simulation::counts_itself`
  std::vector<std::function<void()>> heal_actions;
  std::vector<State> hints;
  std::vector<piccolo::detail::MessageDescriber> describers;
  const std::vector<ClientOperation>* operations = nullptr;
  std::optional<std::size_t> core_min;
  std::optional<std::set<HostId>> core;  // if only some hosts recover
  std::vector<InjectedFault> unhealed;   // on the other hosts
  std::string still_faulty;              // as `Failure::lost_hosts`
  std::optional<std::string> refusal;    // set by `Simulation::refuse`
  bool has_build_thrown = false;         // then the world is incomplete, and does not run
  // The text of an exception from the destructor of a kept object. Shared, to outlive this.
  const std::shared_ptr<std::string> late_exception = std::make_shared<std::string>();
  FaultPlan swept;                        // the faults that the sweep has placed so far
  FaultPlan listed;                       // by the scenario
  std::vector<BrokenHost> broken;         // listed by the scenario
  std::vector<PauseSpan> pauses;          // by faults that have begun
  std::optional<Duration> stop_patience;  // set by the world
  std::optional<TimePoint> stopped_at;    // when the last program had ended
  std::vector<ProcessId> awaited;  // in the shutdown: interrupt the world when these have ended
  RunPhase phase = RunPhase::build;
  bool is_interrupted = false;  // by `interrupt`
  bool have_faults_ended = false;
  // The code of the world has asked for the scenario, or its duration, so its past can depend on
  // them.
  bool has_shown_faults = false;
  bool has_shown_duration = false;
  ProgramOutput output;
  Families families = 0;  // as in `RunTotals`
  RunDepth depth;
  RunEvidence evidence;
  piccolo::detail::RunFacts facts;
  RunVerdict verdict{scenario.known, seed, phase, output};

 private:
  void call_build();
  std::string await(std::string name, Duration within, Condition comes_true, State state);
  void release_clients();
  void watch_clients();
  void count_connection(RunTotals& totals);
  void mark_check_that_noticed_loss(RunResult& result) const;
  void cast_trusted_nodes();
  void interrupt();
  void watch(const Fault& fault, TimePoint until);
  void record(const Fault& fault, TimePoint until);
  void note_clock_fault(const Fault& fault, bool has_ended);
  void spare_tests(FaultPlan& plan) const;
  void pause_faults(Duration time);
  void pause_faults_until(TimePoint time);
  void end_fault_phase();
  void serve_suites();
  bool inject_at_write(Fault fault, const StreamEnd& end);
  void explain_timeout(Failure& failure) const;
  void fail_assertion();
  FailureSource source_of_check(std::string_view invariant) const;
  bool continues_after(FailureSource source, std::string_view invariant, const std::string& detail);
  bool has_holder() const;
  void check_invariants();
  void check_eventuals();
  std::optional<std::string> apply_links();
  void count_invariants(RunTotals& totals) const;
  void add_evidence(RunResult& result) const;
  void explain(Violation& violation,
               std::span<const piccolo::detail::RunMarks::Loss> destroyed) const;
  void add_faults(Failure& failure, const FaultHistory::Focus& focus, std::string heading) const;
  void explain_conflict(Failure& failure, FaultHistory::Focus focus, TimePoint second) const;
  void explain_cause(Failure& failure, FaultHistory::Focus focus) const;
  void explain_case(Failure& failure, FaultHistory::Focus focus, ProcessId suite) const;

  std::map<HostId, Duration> clock_errors_;
  AddressHints addresses_;
  std::optional<ClientConnections> connections_;  // only in a C++ world
  ErrorLines error_lines_;
  FaultHistory begun_faults_;
  TimePoint calm_from_;            // when the last fault ends, without those of all links
  std::uint64_t evaluations_ = 0;  // of all invariants together
  std::uint64_t evaluations_during_faults_ = 0;
  bool has_client_succeeded_ = false;  // an existing program has exited with 0
  bool used_network_ = false;
  bool used_storage_ = false;
};

}  // namespace piccolo::sim
