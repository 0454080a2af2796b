#pragma once

// A world with a few hosts and a latency of 100 us, for tests with exact times.

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "catch.hpp"
#include "conformance/talk.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::test {

using conformance::outcome;
using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

using Lines = std::vector<std::string>;

// Events with their times, such as "200us connected".
class Diary {
 public:
  void note(Env& env, std::string_view what);
  const Lines& lines() const noexcept { return lines_; }

 private:
  Lines lines_;
};

class Lab {
 public:
  explicit Lab(const WorldOptions& options = WorldOptions(), std::uint64_t seed = 1);

  // Adds a process and starts it. A script is a coroutine without captures.
  using Script = Task<void> (*)(Env& env, Lab* lab);
  ProcessId run(HostId host, Program program);
  ProcessId run(HostId host, Script script);
  // For a program that does not end by itself, such as a server: `finish` accepts that.
  void may_wait_forever();
  // Runs until no event is left. The test fails if the world fails, or a program has not ended.
  void finish();
  void run_for(Duration duration);
  // Injects a fault that lasts from the first time to the second.
  void during(Duration from, Duration until, const LastingFault& fault);
  Endpoint at_server(std::uint16_t port = 80) const;

  World world;
  HostId client;
  HostId server;
  Diary diary;

 private:
  std::set<ProcessId> may_wait_;
};

TimePoint at(Duration since_start);

// Programs. The lab must outlive them.
// Connects, notes the result, and keeps the stream open for `hold`.
Task<void> connects(Env& env, Lab* lab, Duration hold = Duration(0), std::uint16_t port = 80);
// Listens and accepts until the end of the test. Keeps all streams and does not use them.
Task<void> keeps(Env& env, Lab* lab, int backlog = 1024, std::uint16_t port = 80);
// Listens and accepts until the end of the test. Echoes all data.
Task<void> echoes(Env& env, Lab* lab, std::uint16_t port = 80);
// Listens, accepts one stream, and notes every read until the end.
Task<void> reads(Env& env, Lab* lab, std::uint16_t port = 80);

}  // namespace piccolo::test
