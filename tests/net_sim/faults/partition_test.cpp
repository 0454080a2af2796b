// Which hosts can reach each other under each form of partition, and under a swizzle.

#include <algorithm>

#include "../lab.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::test {
namespace {

constexpr std::uint16_t partition_port = 80;
constexpr Duration patience = milliseconds(5);

Task<void> accepts(Env& env) {
  Listener listener = conformance::listen_or_throw(
      env, Endpoint(Address::any(Address::Family::v4), partition_port));
  for (;;) {
    const auto stream = co_await listener.accept();
    if (!stream) co_return;
  }
}

// '+' if it got an answer, otherwise '-'.
Task<void> tries(Env& env, Endpoint target, char* result) {
  const auto stream = co_await with_timeout(env.clock, patience, env.network.connect(target));
  *result = stream ? '+' : '-';
}

struct Hosts {
  explicit Hosts(std::uint32_t count)
      : world(1, WorldOptions()), rows(count, std::string(count, '.')) {
    for (std::uint32_t host = 0; host < count; ++host) {
      world.add_host("h" + std::to_string(host));
      world.start(world.add_process(host, "server", [](Env& env) { return accepts(env); }));
    }
  }

  // One row per host, with the hosts that it reaches.
  const Lines& reach() {
    for (HostId from = 0; from < rows.size(); ++from) {
      for (HostId to = 0; to < rows.size(); ++to) {
        if (from != to) try_once(from, to);
      }
    }
    world.run_until(world.now() + 2 * patience);
    return rows;
  }

  void try_once(HostId from, HostId to) {
    const Endpoint target(world.host_address(to), partition_port);
    char* const result = &rows[from][to];
    world.start(world.add_process(
        from, "client", [target, result](Env& env) { return tries(env, target, result); }));
  }

  World world;
  Lines rows;
};

const Lines everybody{".+++", "+.++", "++.+", "+++."};

TEST_CASE("a cut affects one direction, and a cut in either direction prevents connects") {
  Hosts hosts(4);
  InjectedFault cut = hosts.world.inject(Cut{0, 1});
  CHECK(hosts.reach() == Lines{".-++", "-.++", "++.+", "+++."});
  cut.heal();
  CHECK(hosts.reach() == everybody);
}

TEST_CASE("a pair, a host or a group can be isolated from the others") {
  Hosts hosts(4);
  InjectedFault fault = hosts.world.inject(Partition{1, 2});
  CHECK(hosts.reach() == Lines{".+++", "+.-+", "+-.+", "+++."});
  fault.heal();
  fault = hosts.world.inject(Split{{3}});
  CHECK(hosts.reach() == Lines{".++-", "+.+-", "++.-", "---."});
  fault.heal();
  fault = hosts.world.inject(Split{{0, 2}});
  CHECK(hosts.reach() == Lines{".-+-", "-.-+", "+-.-", "-+-."});
  fault.heal();
  CHECK(hosts.reach() == everybody);
  CHECK(hosts.world.fault_counts()[FaultKind::partition].observed > 0);
}

TEST_CASE("in a ring, each host reaches its two neighbours") {
  Hosts hosts(6);
  InjectedFault ring = hosts.world.inject(OnlyRing());
  CHECK(hosts.reach() == Lines{".+---+", "+.+---", "-+.+--", "--+.+-", "---+.+", "+---+."});
  ring.heal();
  CHECK(hosts.reach().front() == ".+++++");
}

TEST_CASE("overlapping partitions end when the last of them is healed") {
  Hosts hosts(4);
  InjectedFault isolation = hosts.world.inject(Split{{0}});
  InjectedFault ring = hosts.world.inject(OnlyRing());
  InjectedFault partition = hosts.world.inject(Partition{0, 2});
  isolation.heal();
  partition.heal();
  CHECK(hosts.reach() == Lines{".+-+", "+.+-", "-+.+", "+-+."});
  ring.heal();
  CHECK(hosts.reach() == everybody);
}

// For hosts 1 to 3: the times at which each was first isolated and first reachable again.
struct Swizzled {
  std::array<int, 4> out{};
  std::array<int, 4> back{};
  FaultCounts counts;
};

Swizzled swizzle(std::uint64_t pick) {
  Hosts hosts(4);
  Swizzled found;
  hosts.world.inject(Swizzle{{1, 2, 3}, seconds(2), pick});
  for (int step = 1; step <= 250; ++step) {
    const std::string row = hosts.reach().front();
    for (std::size_t host = 1; host < 4; ++host) {
      if (row[host] == '-' && found.out[host] == 0) found.out[host] = step;
      if (row[host] == '+' && found.out[host] != 0 && found.back[host] == 0)
        found.back[host] = step;
    }
  }
  CHECK(hosts.reach() == everybody);
  found.counts = hosts.world.fault_counts();
  return found;
}

TEST_CASE("a swizzle isolates hosts one by one, and heals them in another order") {
  int other_order = 0;
  for (std::uint64_t pick = 1; pick <= 12; ++pick) {
    const Swizzled found = swizzle(pick);
    std::array<std::size_t, 3> out{1, 2, 3};
    std::array<std::size_t, 3> back{1, 2, 3};
    std::sort(out.begin(), out.end(),
              [&](std::size_t a, std::size_t b) { return found.out[a] < found.out[b]; });
    std::sort(back.begin(), back.end(),
              [&](std::size_t a, std::size_t b) { return found.back[a] < found.back[b]; });
    if (out != back) ++other_order;
    for (std::size_t host = 1; host < 4; ++host) {
      CHECK(found.out[host] > 0);
      CHECK(found.out[host] <= 102);
      CHECK(found.back[host] >= 100);
      CHECK(found.back[host] <= 202);
    }
    CHECK(found.counts[FaultKind::swizzle].injected == 3);
    CHECK(found.counts[FaultKind::swizzle].observed > 0);
    CHECK(found.counts[FaultKind::partition].observed == 0);
  }
  CHECK(other_order >= 6);
}

}  // namespace
}  // namespace piccolo::test
