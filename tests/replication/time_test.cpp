// `Context::time` and `Context::elapsed` under wrong clocks and outages.

#include "lab.hpp"

namespace piccolo::tally {
namespace {

Stamp stamp_of(Caller<>& caller) { return caller.propose(Now{}).value(); }

// How far the time of a new command is ahead of the true time.
Duration lead_of(Lab& lab, Caller<>& caller) {
  const WallTime time = stamp_of(caller).time;
  return time - (lab.world.wall_start() + lab.world.now().time_since_epoch());
}

TEST_CASE("the time does not follow a leader whose clock is far ahead") {
  enum class When : std::uint8_t { from_the_start, while_it_leads, before_it_leads };
  for (const When when : {When::from_the_start, When::while_it_leads, When::before_it_leads}) {
    CAPTURE(when);
    const HostId wrong = when == When::before_it_leads ? 1 : 0;
    Lab lab(3);
    if (when == When::from_the_start) lab.world.inject(ClockStep{wrong, 24h});
    lab.start_all<Bench>();
    Caller<> caller(lab);
    if (when != When::from_the_start) lab.world.inject(ClockStep{wrong, 24h});
    REQUIRE(caller.let_lead(wrong));
    CHECK(abs(lead_of(lab, caller)) < 1s);
    lab.pass(1s);
    CHECK(lab.nodes[wrong].log.text.contains("ahead of the time that a majority has reached"));
    lab.world.inject(ClockStep{wrong, -24h});
    lab.pass(10s);
    CHECK(abs(lead_of(lab, caller)) < 1s);
    CHECK(stamp_of(caller).elapsed < 20s);
  }
}

TEST_CASE("a clock that is far ahead does not count while the third member is down") {
  Lab lab(3);
  lab.start_all<Bench>();
  Caller<> caller(lab);
  lab.stop(2);
  lab.world.inject(ClockStep{0, 24h});
  lab.start<Bench>(0);
  REQUIRE(caller.let_lead(0));
  CHECK(abs(lead_of(lab, caller)) < 1s);
}

TEST_CASE("the time follows the clocks of a majority, but the elapsed time does not") {
  Lab lab(3);
  lab.start_all<Bench>();
  Caller<> caller(lab);
  for (const HostId host : {0U, 1U}) lab.world.inject(ClockStep{host, 24h});
  lab.pass(3s);
  CHECK(abs(lead_of(lab, caller) - 24h) < 1s);
  CHECK(stamp_of(caller).elapsed < 10s);
}

TEST_CASE("the time stands still under a leader whose clock is behind, until another one leads") {
  Lab lab(3);
  lab.start_all<Bench>();
  Caller<> caller(lab);
  lab.world.inject(ClockStep{1, -24h});
  lab.pass(2s);
  CHECK(abs(lead_of(lab, caller)) < 1s);
  REQUIRE(caller.let_lead(1));
  const Stamp before = stamp_of(caller);
  lab.pass(10s);
  const Stamp after = stamp_of(caller);
  CHECK(after.time == before.time);
  CHECK(after.elapsed - before.elapsed > 9s);
  CHECK(lab.nodes[1].log.text.contains("`Context::time` stands still"));
  REQUIRE(caller.let_lead(2));
  CHECK(abs(lead_of(lab, caller)) < 1s);
}

TEST_CASE("a group of one follows its clock, and reports the standstill after a correction") {
  Lab lab(1);
  lab.start<Bench>(0);
  Caller<> caller(lab);
  const std::string metric = "\nreplication_time_standstill_seconds ";
  lab.world.inject(ClockStep{0, 100s});
  CHECK(abs(lead_of(lab, caller) - 100s) < 1s);
  const Stamp before = stamp_of(caller);
  CHECK(lab.metrics(0).contains(metric + "0\n"));
  lab.world.inject(ClockStep{0, -100s});
  lab.pass(9500ms);
  const Stamp after = stamp_of(caller);
  CHECK(after.time == before.time);
  CHECK(abs(after.elapsed - before.elapsed - 9500ms) < 200ms);
  CHECK(lab.metrics(0).contains(metric + "90\n"));
  CHECK(lab.nodes[0].log.count("`Context::time` stands still") == 1);
  lab.pass(95s);
  CHECK(abs(lead_of(lab, caller)) < 1s);
  CHECK(lab.metrics(0).contains(metric + "0\n"));
}

TEST_CASE("the elapsed time is 0 in format 1, and begins when the format rises") {
  Lab lab(1);
  lab.start<Bench>(0, old_format);
  Caller<> caller(lab);
  lab.pass(60s);
  CHECK(stamp_of(caller).elapsed == 0s);
  lab.start<Bench>(0);
  const Duration elapsed = stamp_of(caller).elapsed;
  CHECK(elapsed > 0s);
  CHECK(elapsed < 4s);
}

TEST_CASE("the elapsed time does not count an outage, and sessions outlast it") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.session_timeout = 30s;
  lab.start_all<Bench>();
  Caller<> caller(lab);
  const Stamp before = stamp_of(caller);
  for (const ProcessId node : {0U, 1U, 2U}) lab.world.terminate(node);
  lab.pass(100s);
  lab.start_all<Bench>();
  CHECK(lab.send(Add{"a", 1}) == "1");
  CHECK(lab.status(0).sessions == 2);
  const Stamp after = stamp_of(caller);
  CHECK(after.time - before.time > 100s);
  CHECK(after.elapsed > before.elapsed);
  CHECK(after.elapsed - before.elapsed < 4s);
}

TEST_CASE("sessions expire by the elapsed time, whatever the wall clock says") {
  Lab lab(1);
  lab.nodes[0].options.session_timeout = 10s;
  lab.start<Bench>(0);
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.world.inject(ClockStep{0, 24h});
  CHECK(lab.send(Add{"a", 1}) == "2");
  CHECK(lab.status(0).sessions == 2);
  lab.world.inject(ClockStep{0, -24h});
  lab.pass(11s);
  CHECK(lab.send(Add{"a", 1}) == "3");
  CHECK(lab.status(0).sessions == 1);
}

TEST_CASE("a session of format 1 survives the rise of the format, and then expires") {
  Lab lab(1);
  lab.nodes[0].options.session_timeout = 10s;
  lab.start<Bench>(0, old_format);
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.start<Bench>(0);
  CHECK(lab.status(0).format == 2);
  CHECK(lab.status(0).sessions == 1);
  lab.pass(11s);
  CHECK(lab.send(Add{"a", 1}) == "2");
  CHECK(lab.status(0).sessions == 1);
}

}  // namespace
}  // namespace piccolo::tally
