// Each deprecated fault function of `World` gives the same trace as its replacement, under traffic
// that the fault affects.

#include <array>
#include <functional>
#include <string>

#include "check.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/world.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;
using Action = std::function<void(World&)>;
using What = NameTrouble::What;

constexpr std::array<HostId, 2> side{0, 1};

Task<void> drain(Stream stream) {
  std::array<std::byte, 4000> bytes{};
  for (;;) {
    const auto count = co_await stream.read_some(bytes);
    if (!count || *count == 0) co_return;
  }
}

Task<void> serve(Env& env) {
  auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), 7000));
  Scope streams(env.executor);
  for (bool running = true; running;) {
    auto stream = co_await listener->accept();
    if (stream) streams.spawn(drain(std::move(*stream)));
    const auto slept = co_await env.clock.sleep_for(1ms);
    running = slept.has_value();
  }
  co_await streams.join();
}

// Uses a port, the wall clock, a name and a stream, again and again.
Task<void> call(Env& env, const char* peer) {
  const std::array<std::byte, 4000> bytes{};
  for (;;) {
    static_cast<void>(env.network.listen(Endpoint(Address::any(Address::Family::v4), 80)));
    const Duration jitter = env.clock.wall_now().time_since_epoch() % 7ms;
    const auto found = co_await with_timeout(env.clock, 90ms, env.network.resolve(peer, 7000));
    Result<Stream> stream = failure(Errc::host_not_found);
    if (found) stream = co_await with_timeout(env.clock, 90ms, env.network.connect(found->front()));
    Result<void> done;
    if (stream) done = co_await with_timeout(env.clock, 90ms, write_all(*stream, bytes));
    done = co_await env.clock.sleep_for(100ms + jitter);
    if (!done) co_return;
  }
}

struct Outcome {
  bool passed = false;
  std::uint64_t hash = 0;
  FaultCounts faults;
};

// Hosts 0 and 2 call each other. Process 0 is the client on host 0. `end` may be empty.
Outcome run(const Action& begin, const Action& end) {
  World world(1, WorldOptions());
  for (const char* name : {"a", "b", "c", "d"}) world.add_host(name);
  world.start(world.add_process(0, "client a", [](Env& env) { return call(env, "c"); }));
  world.start(world.add_process(2, "client c", [](Env& env) { return call(env, "a"); }));
  world.start(world.add_process(0, "server a", &serve));
  world.start(world.add_process(2, "server c", &serve));
  world.at(TimePoint(250ms), [&] { begin(world); });
  if (end) world.at(TimePoint(1s), [&] { end(world); });
  const bool passed = world.run_until(TimePoint(2s));
  return {passed, world.trace().hash(), world.fault_counts()};
}

class Comparison {
 public:
  template <class Fault>
  void lasting(const std::string& name, const Fault& fault, const Action& begin,
               const Action& end) {
    InjectedFault handle;
    const Outcome current =
        run([&](World& world) { handle = world.inject(fault); }, [&](World&) { handle.heal(); });
    compare(name, Fault::kind, run(begin, end), current);
  }

  template <class Fault>
  void instant(const std::string& name, const Fault& fault, const Action& begin) {
    const Outcome current = run([&](World& world) { world.inject(fault); }, nullptr);
    compare(name, Fault::kind, run(begin, nullptr), current);
  }

  test::Checks check;

 private:
  void compare(const std::string& name, FaultKind kind, const Outcome& old,
               const Outcome& current) {
    check(old.passed, name + " does not fail the world");
    check(old.faults[kind].observed > 0, name + " has an effect");
    check(old.faults[kind].observed == current.faults[kind].observed,
          name + " has the same effect");
    check(old.hash == current.hash, name + " gives the same trace");
  }
};

void hosts_and_processes(Comparison& compare) {
  compare.lasting(
      "refuse_connects", Refuse{0}, [](World& w) { w.refuse_connects(0); },
      [](World& w) { w.accept_connects(0); });
  compare.instant("refuse_connect", RefuseConnect{0, 2, 5},
                  [](World& w) { w.refuse_connect(0, 2, 5); });
  compare.lasting("pause", Pause{0}, [](World& w) { w.pause(0); }, [](World& w) { w.resume(0); });
  compare.lasting(
      "exhaust_descriptors", NoDescriptors{0}, [](World& w) { w.exhaust_descriptors(0); },
      [](World& w) { w.free_descriptors(0); });
  compare.lasting(
      "shorten_io", ShortIo{0}, [](World& w) { w.shorten_io(0); },
      [](World& w) { w.restore_io(0); });
  compare.lasting(
      "take_port", PortTaken{0, 80}, [](World& w) { w.take_port(0, 80); },
      [](World& w) { w.give_back_port(0, 80); });
}

void clocks_and_names(Comparison& compare) {
  compare.instant("step_wall_clock", ClockStep{0, 3ms},
                  [](World& w) { w.step_wall_clock(0, 3ms); });
  compare.lasting(
      "drift_clock", ClockDrift{0, 50'000}, [](World& w) { w.drift_clock(0, 50'000); },
      [](World& w) { w.drift_clock(0, 0); });
  const Action restore = [](World& w) { w.restore_name(2); };
  compare.lasting(
      "hide_name", NameTrouble{2, What::unknown}, [](World& w) { w.hide_name(2); }, restore);
  compare.lasting(
      "silence_name", NameTrouble{2, What::unanswered}, [](World& w) { w.silence_name(2); },
      restore);
  compare.lasting(
      "slow_name", NameTrouble{2, What::late, 20ms}, [](World& w) { w.slow_name(2, 20ms); },
      restore);
  compare.lasting(
      "move_name", NameTrouble{2, What::moved, 0ms, 1}, [](World& w) { w.move_name(2, 1); },
      restore);
}

void streams_and_partitions(Comparison& compare) {
  compare.instant("hang_up", Hup{0, 2, HangUp::reset, 1}, [&compare](World& w) {
    compare.check(!w.hang_up(1, 3, HangUp::reset, 1), "hang_up finds no stream");
    compare.check(w.hang_up(0, 2, HangUp::reset, 1), "hang_up finds a stream");
  });
  compare.lasting("cut", Cut{0, 2}, [](World& w) { w.cut(0, 2); }, [](World& w) { w.mend(0, 2); });
  compare.lasting(
      "partition", Partition{0, 2}, [](World& w) { w.partition(0, 2); },
      [](World& w) { w.heal(0, 2); });
  compare.lasting(
      "isolate", Split{{2}}, [](World& w) { w.isolate(2); }, [](World& w) { w.rejoin(2); });
  compare.lasting(
      "split", Split{{0, 1}}, [](World& w) { w.split(side); }, [](World& w) { w.unite(side); });
  compare.lasting(
      "leave_ring", OnlyRing{}, [](World& w) { w.leave_ring(); }, [](World& w) { w.heal_ring(); });
  compare.lasting("clog", Clog{0}, [](World& w) { w.clog(0); }, [](World& w) { w.unclog(0); });
  compare.instant("swizzle", Swizzle{{0, 1}, 1s, 7}, [](World& w) { w.swizzle(side, 1s, 7); });
}

void links(Comparison& compare) {
  constexpr std::uint32_t half = 500'000;
  compare.lasting(
      "add_delay", Delay{0, 2, 5ms}, [](World& w) { w.add_delay(0, 2, 5ms); },
      [](World& w) { w.remove_delay(0, 2, 5ms); });
  compare.lasting(
      "add_loss", Loss{0, 2, half}, [](World& w) { w.add_loss(0, 2, half); },
      [](World& w) { w.remove_loss(0, 2, half); });
  compare.lasting(
      "add_duplication", Duplicate{0, 2, half}, [](World& w) { w.add_duplication(0, 2, half); },
      [](World& w) { w.remove_duplication(0, 2, half); });
  compare.lasting(
      "add_reordering", Reorder{0, 2, half, 5ms},
      [](World& w) { w.add_reordering(0, 2, half, 5ms); },
      [](World& w) { w.remove_reordering(0, 2, half, 5ms); });
  compare.lasting(
      "hold", Hold{0, 2}, [](World& w) { w.hold(0, 2); }, [](World& w) { w.release(0, 2); });
  compare.lasting(
      "throttle", Throttle{0, 2, 9000}, [](World& w) { w.throttle(0, 2, 9000); },
      [](World& w) { w.unthrottle(0, 2, 9000); });
}

}  // namespace

int main() {
  Comparison compare;
  hosts_and_processes(compare);
  clocks_and_names(compare);
  streams_and_partitions(compare);
  links(compare);
  return compare.check.finish();
}
