// Faults that close established streams by RST or FIN, possibly within a message.

#include "lab.hpp"

namespace piccolo::test {
namespace {

using conformance::connect_or_throw;
using conformance::read;
using conformance::read_all;
using conformance::write;

Task<void> reads_to_the_end(Env& env, Lab* lab) {
  Stream stream = co_await connect_or_throw(env, lab->at_server());
  const std::string all = co_await read_all(&stream);
  lab->diary.note(env, "client " + all);
  const std::string sent = co_await write(&stream, "anybody?");
  lab->diary.note(env, "client " + sent);
}

Task<void> sends_and_reads(Env& env, Lab* lab) {
  Listener listener = conformance::listen_or_throw(env, lab->at_server());
  Stream stream = co_await conformance::accept_or_throw(&listener);
  for (int count = 0; count < 4; ++count) {
    co_await write(&stream, "half");
    co_await env.clock.sleep_for(milliseconds(1));
  }
  const std::string all = co_await read_all(&stream);
  lab->diary.note(env, "server " + all);
}

Lab& hang_up(Lab& lab, HangUp how) {
  lab.run(lab.server, [&lab](Env& env) { return sends_and_reads(env, &lab); });
  lab.run(lab.client, [&lab](Env& env) { return reads_to_the_end(env, &lab); });
  // Two words have arrived, and a third is under way.
  lab.world.at(at(microseconds(2350)),
               [&lab, how] { lab.world.inject(Hup{lab.client, lab.server, how, 0}); });
  lab.run_for(minutes(3));
  return lab;
}

TEST_CASE("a reset can cut off a message, and both ends get an error") {
  Lab lab;
  hang_up(lab, HangUp::reset);
  CHECK(lab.diary.lines() == Lines{"2.35ms client halfhalf|connection_reset",
                                   "2.35ms client broken_pipe", "4.3ms server |end"});
  CHECK(lab.world.fault_counts()[FaultKind::hup].injected == 1);
  CHECK(lab.world.fault_counts()[FaultKind::hup].observed == 2);
  CHECK(lab.world.live_connections() == 0);
}

TEST_CASE("a false FIN can cut off a message, and both ends read the end of the stream") {
  Lab lab;
  hang_up(lab, HangUp::end_of_stream);
  CHECK(lab.diary.lines() ==
        Lines{"2.35ms client halfhalf|end", "2.35ms client 8", "4.3ms server |end"});
  CHECK(lab.world.fault_counts()[FaultKind::hup].injected == 1);
  CHECK(lab.world.fault_counts()[FaultKind::hup].observed == 2);
  CHECK(lab.world.live_connections() == 0);
}

TEST_CASE("a hang-up inside a message delivers a part of the next segment, unless it was healed") {
  const auto read_by_client = [](HangUp how, std::uint64_t pick, bool is_healed) {
    Lab lab;
    lab.run(lab.server, [&lab](Env& env) { return sends_and_reads(env, &lab); });
    lab.run(lab.client, [&lab](Env& env) { return reads_to_the_end(env, &lab); });
    InjectedFault fault = lab.world.inject(Hup::InsideMessage{lab.server, lab.client, how, pick});
    if (is_healed) fault.heal();
    lab.run_for(minutes(3));
    CHECK(lab.world.fault_counts()[FaultKind::hup].injected == (is_healed ? 0 : 1));
    for (const std::string& line : lab.diary.lines()) {
      if (line.contains("client ")) return line.substr(line.find("client "));
    }
    return std::string("nothing ends");
  };
  CHECK(read_by_client(HangUp::end_of_stream, 0, false) == "client h|end");
  CHECK(read_by_client(HangUp::end_of_stream, 2, false) == "client hal|end");
  CHECK(read_by_client(HangUp::reset, 4, false) == "client ha|connection_reset");
  CHECK(read_by_client(HangUp::reset, 4, true) == "nothing ends");
}

TEST_CASE("a hang-up without a stream is not counted") {
  Lab lab;
  lab.world.inject(Hup{lab.client, lab.server, HangUp::reset, 7});
  CHECK(lab.world.fault_counts()[FaultKind::hup].injected == 0);
}

TEST_CASE("the affected stream depends only on the pick of the fault") {
  std::vector<std::string> first_to_fail;
  for (const std::uint64_t pick : {1U, 2U, 3U, 4U, 5U, 6U, 1U}) {
    Lab lab;
    lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
    for (int count = 0; count < 4; ++count) {
      lab.run(lab.client, [](Env& env, Lab* in) -> Task<void> {
        Stream stream = co_await connect_or_throw(env, in->at_server());
        const std::string got = co_await read(&stream);
        in->diary.note(env, stream.local_endpoint().to_string() + " " + got);
      });
    }
    lab.run_for(seconds(1));
    lab.world.inject(Hup{lab.server, lab.client, HangUp::reset, pick});
    CHECK(lab.world.fault_counts()[FaultKind::hup].injected == 1);
    lab.run_for(seconds(1));
    REQUIRE(lab.diary.lines().size() == 1);
    first_to_fail.push_back(lab.diary.lines()[0]);
  }
  CHECK(first_to_fail.front() == first_to_fail.back());
  std::sort(first_to_fail.begin(), first_to_fail.end());
  CHECK(std::unique(first_to_fail.begin(), first_to_fail.end()) - first_to_fail.begin() > 1);
}

TEST_CASE("a hang-up with a closed window does not block the stream forever") {
  Lab lab;
  lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  lab.run(lab.client, [](Env& env, Lab* in) -> Task<void> {
    Stream stream = co_await connect_or_throw(env, in->at_server());
    co_await conformance::fill(env, &stream);
    in->world.inject(Hup{in->client, in->server, HangUp::end_of_stream, 0});
    CHECK(in->world.fault_counts()[FaultKind::hup].injected == 1);
    const std::string sent = co_await write(&stream, "more");
    in->diary.note(env, sent);
  });
  lab.run_for(minutes(3));
  REQUIRE(lab.diary.lines().size() == 1);
  CHECK(lab.diary.lines()[0].ends_with("ms broken_pipe"));
}

Task<void> connects_twice(Env& env, Lab* lab) {
  co_await connects(env, lab, milliseconds(1));
  co_await env.clock.sleep_for(seconds(1));
  co_await connects(env, lab);
}

TEST_CASE("a half-open end leaves its listener if a new connection replaces it after a false FIN") {
  WorldOptions options;
  options.ephemeral_ports = {5000, 5000};
  options.tcp.fin_timeout = milliseconds(1);
  Lab lab(options);
  lab.run(lab.server, [&lab](Env& env) { return keeps(env, &lab); });
  lab.run(lab.client, connects_twice);
  // The last ACK of the handshake is lost, so only the client has a stream to hang up.
  lab.during(microseconds(150), microseconds(400), Cut{lab.client, lab.server});
  lab.world.at(at(microseconds(500)),
               [&lab] { lab.world.inject(HupAny{HangUp::end_of_stream, 0}); });
  lab.run_for(seconds(10));
  CHECK(lab.diary.lines() == Lines{"200us connected", "2.0014s connected"});
  CHECK(lab.world.live_connections() == 1);
  lab.world.power_off(lab.server);
  lab.finish();
  CHECK(lab.world.live_connections() == 0);
}

}  // namespace
}  // namespace piccolo::test
