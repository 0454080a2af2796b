#pragma once

// The checks of `BlockingClient`. They are ordinary threaded code, which blocking_node.cpp runs
// against a real member, and blocking_world.cpp in a function node against simulated members.

#include <chrono>
#include <cstdint>
#include <exception>
#include <future>
#include <iostream>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "piccolo/net_real/real_world.hpp"
#include "tally.hpp"

namespace piccolo::tally {

// Waits until a counter has reached a value, and returns the counter.
struct AtLeast {
  static constexpr std::string_view name = "AtLeast";
  static constexpr replication::Watch watch{};
  using Reply = std::int64_t;
  std::string key;
  std::int64_t count = 0;
  auto fields() { return std::tie(key, count); }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it adds an overload of `query`
struct WatchedTally : Tally {
  using Queries = std::tuple<Get, AtLeast>;

  using Tally::query;
  std::int64_t query(const AtLeast& watch) const { return query(Get{watch.key}); }
  bool can_answer(const AtLeast& watch) const { return query(watch) >= watch.count; }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

namespace blocking {

using namespace std::chrono_literals;
using Client = replication::BlockingClient<WatchedTally>;
using Count = Result<std::int64_t>;
using Members = std::vector<HostPort>;

inline constexpr Duration ample = 2min;
// The client does not repeat a watch within the test, so only the leader can wake it.
inline const replication::ClientOptions without_retries{.attempt_timeout = 15min};

inline void require(bool condition, const std::string& problem) {
  if (!condition) throw std::runtime_error(problem);
}

inline void expect(const std::string& what, const Count& got, const Count& expected) {
  const auto text = [](const Count& count) {
    return count ? std::to_string(*count) : error_name(count.error());
  };
  require(got == expected, what + ": expected " + text(expected) + ", but got " + text(got));
}

inline Task<void> poll_watches(Env& env, const Members& members, std::uint64_t count) {
  replication::Client<WatchedTally> client(env, members);
  Scope running(env.executor);
  running.spawn(client.run());
  for (;;) {
    const Result<replication::Status> status = co_await client.status_of_leader(ample);
    if (status.value().watches == count) break;
    co_await env.clock.sleep_for(5ms);
  }
  running.cancel();
  co_await running.join();
}

// Blocks until exactly so many watches wait at the leader.
inline void until_watches(const Members& members, std::uint64_t count) {
  RealWorld world({.log_level = LogLevel::error, .handle_signals = false});
  world.start(0, [&](Env& env) { return poll_watches(env, members, count); });
  world.run();
}

inline std::future<Count> start_watch(Client& client, const AtLeast& watch) {
  return std::async(std::launch::async,
                    [&client, watch] { return client.read(watch, std::chrono::seconds::max()); });
}

// Each thread gets the replies to its own requests, and each command is executed once.
inline void check_threads(const Members& members) {
  constexpr std::int64_t threads = 6;
  constexpr std::int64_t rounds = 10;
  Client client(members);
  const auto count_up = [&client](const std::string& own) {
    std::vector<std::int64_t> replies;
    for (std::int64_t round = 1; round <= rounds; ++round) {
      replies.push_back(client.propose(Add{"shared", 1}, ample).value());
      expect(own, client.propose(Add{own, 1}, ample), round);
      expect(own, client.read(Get{own}, ample), round);
    }
    return replies;
  };
  std::vector<std::future<std::vector<std::int64_t>>> running;
  running.reserve(threads);
  for (std::int64_t thread = 0; thread < threads; ++thread)
    running.push_back(std::async(std::launch::async, count_up, "thread " + std::to_string(thread)));
  std::set<std::int64_t> distinct;
  for (auto& thread : running) {
    for (const std::int64_t reply : thread.get()) distinct.insert(reply);
  }
  expect("the distinct replies", std::ssize(distinct), threads * rounds);
  expect("the shared counter", client.read(Get{"shared"}, ample), threads * rounds);
}

inline void check_wake_up(const Members& members) {
  Client client(members, without_retries);
  std::future<Count> watch = start_watch(client, {"bell", 2});
  until_watches(members, 1);
  expect("a command beside a watch", client.propose(Add{"bell", 1}, ample), 1);
  expect("the command that wakes it", client.propose(Add{"bell", 1}, ample), 2);
  expect("the watch", watch.get(), 2);
}

inline void check_close(const Members& members) {
  const Count canceled = failure(std::errc::operation_canceled);
  Client client(members, without_retries);
  std::future<Count> first = start_watch(client, {"closed", 1});
  std::future<Count> second = start_watch(client, {"closed", 2});
  until_watches(members, 2);
  client.close();
  expect("the first watch", first.get(), canceled);
  expect("the second watch", second.get(), canceled);
  until_watches(members, 0);

  client.close();
  expect("a command after `close`", client.propose(Add{"closed", 1}, ample), canceled);
  expect("a query after `close`", client.read(Get{"closed"}, ample), canceled);
  expect("the counter", Client(members).read(Get{"closed"}, ample), 0);
}

inline void check_settle(const Members& members) {
  const Add add{"settled", 1};
  const replication::Proposal once(add);  // it outlives the client
  Client client(members);
  expect("`submit`", client.submit(once, ample), 1);
  expect("a second `submit`", client.submit(once, ample), 1);
  expect("`settle` after a reply", client.settle(once, ample), 1);

  // Each of these may or may not be executed, but `settle` must tell the truth about it.
  std::int64_t count = 1;
  for (const Duration timeout : {0us, 1us, 30us, 100us, 300us, 1000us, 3000us}) {
    const replication::Proposal hasty(add);
    const Count submitted = client.submit(hasty, timeout);
    const Count settled = client.settle(hasty, ample);
    if (submitted || settled) {
      expect("`settle` of an executed command", settled, ++count);
    } else {
      expect("`settle` of a lost command", settled, failure(replication::Error::not_executed));
    }
    expect("the counter", client.read(Get{add.key}, ample), count);
  }
}

inline void check_unreachable(const HostPort& nobody) {
  constexpr Duration timeout = 100ms;
  const Count no_leader = failure(replication::Error::no_leader);
  Client client({nobody});
  const auto start = std::chrono::steady_clock::now();
  expect("a command", client.propose(Add{"lost", 1}, timeout), no_leader);
  expect("a query", client.read(Get{"lost"}, timeout), no_leader);
  expect("a watch", client.read(AtLeast{"lost", 1}, timeout), no_leader);
  require(std::chrono::steady_clock::now() - start >= 3 * timeout, "a call has given up early");
}

// Takes an address at which nobody listens, and then the members of a new group. Returns the exit
// code, and prints the name of each check that has passed.
inline int check_all(int argc, char** argv) try {
  Members members;
  for (int word = 2; word < argc; ++word) members.push_back(HostPort::parse(argv[word]).value());
  const auto passed = [](const char* name) { std::cout << name << '\n' << std::flush; };
  check_threads(members);
  passed("threads");
  check_wake_up(members);
  passed("wake-up");
  check_close(members);
  passed("close");
  check_settle(members);
  passed("settle");
  check_unreachable(HostPort::parse(argv[1]).value());
  passed("unreachable");
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}

}  // namespace blocking
}  // namespace piccolo::tally
