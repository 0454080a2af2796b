// Processes use their sockets and files at random, under random faults. There are few ports, and
// the tasks of a process share its handles, so that rare states meet. The sanitizers find what
// outlives its owner. `PICCOLO_SEEDS=100000` runs more seeds.

#include <array>
#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/net_sim/world.hpp"
#include "random_program.hpp"
#include "run_to_end.hpp"
#include "sanitized.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr ProcessId processes = 4;
constexpr PortRange ephemeral_ports{82, 84};

// What all runs together have reached.
struct Coverage {
  std::uint64_t stream_bytes = 0;
  std::uint64_t datagrams = 0;
  FaultCounts faults;
};

// Checks that each end of a stream reads what the other end wrote.
class Integrity final : public Observer {
 public:
  explicit Integrity(Coverage& coverage) : coverage_(coverage) {}
  bool intact() const noexcept { return intact_; }

  void wrote(const StreamEnd& end, std::span<const std::byte> bytes) override {
    auto& sent = unread_[{end.connection, end.role == Role::client}];
    sent.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  }
  void read(const StreamEnd& end, std::span<const std::byte> bytes) override {
    auto& sent = unread_[{end.connection, end.role != Role::client}];
    const std::string_view got(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    intact_ = intact_ && sent.starts_with(got);
    sent.erase(0, got.size());
    coverage_.stream_bytes += got.size();
  }
  void datagram_received(ProcessId, const Endpoint&, const Endpoint&,
                         std::span<const std::byte>) override {
    ++coverage_.datagrams;
  }

 private:
  Coverage& coverage_;
  std::map<std::pair<ConnectionId, bool>, std::string> unread_;  // true: sent by the client
  bool intact_ = true;
};

// Injects random faults. Each one lasts until a later one takes its place.
class Adversary {
 public:
  Adversary(World& world, Draws draws) : world_(world), draws_(draws) {}

  void strike() {
    a_ = static_cast<HostId>(draws_.below(hosts));
    b_ = static_cast<HostId>((a_ + draws_.between(1, hosts - 1)) % hosts);
    process_ = static_cast<ProcessId>(draws_.below(processes));
    const std::uint64_t kind = draws_.below(16);
    if (kind == 0 && draws_.chance(1, 2)) {
      const auto helper = static_cast<ProcessId>(draws_.below(processes));
      return world_.inject(piccolo::detail::Action{process_, helper});
    }
    if (kind < 4) return world_.inject(instant_fault());
    if (kind == 4) return control_process();
    InjectedFault& slot = one_of(faults_, draws_);
    if (kind < 8) return slot.heal();
    if (kind == 15 && draws_.chance(1, 8)) {
      slot = world_.inject(piccolo::detail::Stop{process_});
    } else {
      slot = world_.inject(kind < 13 ? network_fault() : machine_fault());
    }
  }

  void heal() {
    for (InjectedFault& fault : faults_) fault.heal();
  }

 private:
  template <class Fault>
  Fault any(const std::vector<Fault>& faults) {
    return faults[draws_.below(faults.size())];
  }

  InstantFault instant_fault() {
    const std::uint64_t pick = draws_.next();
    return any<InstantFault>({HupAny{HangUp::reset, pick}, HupAny{HangUp::end_of_stream, pick},
                              Hup{a_, b_, HangUp::end_of_stream, pick}, BitFlip{process_, pick},
                              RefuseConnect{a_, b_, 1 + pick % 20}, ClockStep{a_, seconds(5)},
                              Swizzle{{a_, b_}, milliseconds(300), pick},
                              ResetFlows{a_, b_, {}, pick % 2 == 0},
                              ForgetFlows{a_, b_, {.idle = milliseconds(500)}}});
  }

  LastingFault network_fault() {
    const auto ppm = static_cast<std::uint32_t>(draws_.between(1, ppm_always));
    const Duration time = random_time(draws_, seconds(5));
    return any<LastingFault>({Refuse{a_}, Delay{a_, b_, time}, Cut{a_, b_}, Partition{a_, b_},
                              Split{{a_}}, Loss{a_, b_, ppm}, Duplicate{a_, b_, ppm},
                              Reorder{a_, b_, ppm, time}, Hold{a_, b_}, Throttle{a_, b_, 500 + ppm},
                              ShortIo{a_}, NameTrouble{0, NameTrouble::What::late, time},
                              DeadAddress{0, ppm % 2 == 0}, filter()});
  }

  Filter filter() {
    Filter made{a_, b_};
    made.action = static_cast<Filter::Action>(draws_.below(4));
    made.both_ways = draws_.chance(1, 2);
    if (draws_.chance(1, 3)) made.packets.above_bytes = 70;
    if (draws_.chance(1, 3)) made.packets.idle = milliseconds(100);
    return made;
  }

  LastingFault machine_fault() {
    const Duration time = random_time(draws_, seconds(5));
    const bool restart = draws_.chance(1, 2);
    return any<LastingFault>({Crash{process_},
                              PowerLoss{a_},
                              PowerLoss{a_},
                              Pause{process_},
                              Pause{process_},
                              ClockDrift{a_, restart ? 50'000 : -50'000},
                              PortTaken{a_, 80, restart},
                              NoDescriptors{process_},
                              SlowDisk{a_, time},
                              StalledDisk{a_},
                              DiskError{a_, restart ? DiskError::Of::writes : DiskError::Of::syncs},
                              FullDisk{a_},
                              TornWrites{a_},
                              MisdirectedWrites{a_},
                              NewDisk{a_},
                              NewDisk::Recreate{a_},
                              IgnoredSyncs{a_},
                              ReadError{a_},
                              Upgrade{process_, [] {}},
                              StalledDisk{a_, "*"},
                              Suspend{a_},
                              Suspend{b_},
                              NewAddress{a_}});
  }

  void control_process() {
    const std::uint64_t action = draws_.below(6);
    if (action == 0) world_.stop(process_);
    if (action == 1) world_.kill(process_);
    if (action == 2) world_.restart(process_);
    if (action == 3) world_.reseed(draws_.next());
    if (action < 4) return;
    for (ProcessId process = 0; process < processes; ++process) world_.start(process);
  }

  World& world_;
  Draws draws_;
  HostId a_ = 0;
  HostId b_ = 0;
  ProcessId process_ = 0;
  std::array<InjectedFault, 4> faults_;
};

WorldOptions random_options(const Random& random) {
  constexpr std::array<std::uint32_t, 3> buffers{100, 4096, 65'536};
  Draws draws = random.stream("options");
  WorldOptions options;
  options.link.latency.shape = LatencyModel::Shape::uniform;
  options.link.latency.spread = random_time(draws, milliseconds(500));
  options.link.loss_ppm = draws.chance(1, 2) ? 0 : 200'000;
  options.tcp.send_buffer = pick(buffers, random.stream("send buffer"));
  options.tcp.receive_buffer = pick(buffers, random.stream("receive buffer"));
  options.tcp.wake_delay_max = milliseconds(draws.chance(1, 2) ? 0 : 50);
  options.tcp.fin_timeout = seconds(draws.chance(1, 2) ? 1 : 60);
  options.tcp.retransmits_max = draws.chance(1, 2) ? 2 : 15;
  options.ephemeral_ports = ephemeral_ports;
  options.events_max = 1'000'000;
  return options;
}

// After the faults, the programs must be able to stop, and the kernels must forget everything.
void check_clean_end(World& world) {
  for (ProcessId process = 0; process < processes; ++process) world.stop(process);
  REQUIRE(run_to_end(world) == "");
  REQUIRE(world.live_connections() == 0);
  for (HostId host = 0; host < hosts; ++host) REQUIRE(world.ports_in_use(host) == 0);
}

// Returns the hash of the trace.
std::uint64_t run_random_operations(std::uint64_t seed, Coverage& coverage) {
  const Random random(seed);
  Integrity integrity(coverage);
  World world(seed, random_options(random));
  world.add_observer(integrity);
  for (HostId host = 0; host < hosts; ++host) world.add_host("h" + std::to_string(host));
  world.allow_recreation(0, {"a"});
  for (ProcessId process = 0; process < processes; ++process) {
    world.start(world.add_process(process % hosts, "p" + std::to_string(process), random_program));
  }
  Adversary adversary(world, random.stream("faults"));
  Draws draws = random.stream("run");
  for (int fault = 0; fault < 100; ++fault) {
    if (draws.chance(7, 8)) world.run_until(world.now() + random_time(draws, seconds(2)));
    adversary.strike();
  }
  if (world.failure()) FAIL(world.failure()->rule + ": " + world.failure()->detail);
  // The other worlds are destroyed while their programs run.
  if (draws.chance(3, 4)) {
    adversary.heal();
    check_clean_end(world);
  } else if (draws.chance(1, 2)) {
    world.end_programs();
  }
  REQUIRE(integrity.intact());
  coverage.faults.add(world.fault_counts());
  return world.trace().hash();
}

std::uint64_t seeds_to_run() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment
  if (const char* const wanted = std::getenv("PICCOLO_SEEDS")) return std::stoull(wanted);
  if (sanitized) WARN("300 seeds instead of 800, as this is a sanitized build");
  return sanitized ? 300 : 800;
}

TEST_CASE("random operations under random faults leak nothing and keep streams intact") {
  const std::uint64_t seeds = seeds_to_run();
  Coverage coverage;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    INFO("seed " << seed);
    const std::uint64_t hash = run_random_operations(seed, coverage);
    if (seed % 16 == 0) REQUIRE(run_random_operations(seed, coverage) == hash);
  }
  CHECK(coverage.stream_bytes > 500 * seeds);
  CHECK(coverage.datagrams > seeds);
  for (std::size_t number = 0; number < fault_kinds; ++number) {
    const auto kind = static_cast<FaultKind>(number);
    INFO(fault_kind_name(kind));
    CHECK((coverage.faults[kind].injected > 0) == (kind != FaultKind::preempt));
  }
}

}  // namespace
}  // namespace piccolo::test
