// When the library's format and the state machine's version rise, and what holds them back.

#include "lab.hpp"

namespace piccolo::tally {
namespace {

void expect_versions(const Lab& lab, std::uint32_t version, std::uint32_t format) {
  for (ProcessId node = 0; node < lab.nodes.size(); ++node) {
    if (!lab.world.running(node)) continue;
    const replication::Status status = lab.status(node);
    INFO(lab.nodes[node].log.text);
    CHECK(status.version == version);
    CHECK(status.format == format);
    CHECK(status.problem.empty());
    CHECK(!status.has_diverged);
  }
}

// Enough for several comparisons, and for snapshots if the log is small.
void add_for_a_while(Lab& lab) {
  for (int round = 0; round < 4; ++round) {
    CHECK(lab.send(Add{"a", 0}) == "1");
    lab.pass(1s);
  }
}

TEST_CASE("the format rises only when all members know it") {
  Lab lab(3);
  lab.start_all<Tally>(old_format);
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.start<Tally>(0);
  lab.start<Tally>(1);
  add_for_a_while(lab);
  expect_versions(lab, 1, 1);
  CHECK(lab.status(0).held_back == "n3:7001 was built with an earlier Piccolo");
  lab.stop(2);
  add_for_a_while(lab);
  expect_versions(lab, 1, 1);
  lab.start<Tally>(2);
  expect_versions(lab, 1, 2);
  CHECK(lab.status(0).held_back.empty());
  CHECK(lab.metrics(0).contains("\nreplication_format 2\n"));
  add_for_a_while(lab);
  expect_versions(lab, 1, 2);
}

TEST_CASE("the format and the version rise in the same entry") {
  Lab lab(3);
  lab.start_all<Tally>(old_format);
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.start<Tally2>(0);
  lab.start<Tally2>(1);
  lab.stop(2);
  lab.nodes[2].run = lab.nodes[0].run;
  lab.world.start(2);
  for (int step = 0; step < 3000; ++step) {
    lab.pass(1ms);
    const replication::Status status = lab.status(0);
    if (status.version != status.format) FAIL("only one of them has risen");
  }
  expect_versions(lab, 2, 2);
  CHECK(lab.send(Sum{}) == "1");
}

TEST_CASE("a new group has the newest format from its first command, unless a founder is old") {
  for (const std::uint32_t format : {old_format, replication::detail::newest_format}) {
    Lab lab(3);
    lab.start<Bench>(0);
    lab.start<Bench>(1);
    lab.start<Bench>(2, format);
    Caller<> caller(lab);
    CHECK((caller.propose(Now{}).value().elapsed > 0s) == (format != old_format));
    lab.pass(1s);
    expect_versions(lab, 2, format);
  }
}

TEST_CASE("after the format has risen, an old member is refused with or without its files") {
  Lab lab(3);
  lab.start_all<Tally>();
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.start<Tally>(2, old_format);
  CHECK(lab.nodes[2].outcome == failure(Errc::unknown_version));
  lab.wipe(2);
  lab.start<Tally>(2, old_format);
  add_for_a_while(lab);
  CHECK(!lab.status(2).is_ready());
  CHECK(lab.status(2).commit_index == 0);
  lab.start<Tally>(2);
  add_for_a_while(lab);
  expect_versions(lab, 1, 2);
}

TEST_CASE("held members can go back to their old program, and do not seem to diverge") {
  for (const std::uint64_t log_bytes : {256U, 1U << 20U}) {
    Lab lab(3);
    for (Lab::Node& node : lab.nodes) node.options.log_bytes = log_bytes;
    lab.start_all<Tally>(old_format);
    CHECK(lab.send(Add{"a", 1}) == "1");
    for (const ProcessId node : {0U, 1U, 2U}) {
      lab.nodes[node].options.hold_versions = true;
      lab.start<Tally2>(node);
      add_for_a_while(lab);
      expect_versions(lab, 1, 1);
    }
    CHECK(lab.status(0).held_back.ends_with(":7001 runs with --hold-versions"));
    CHECK(lab.send(Clear{"a"}) == words(Error::not_upgraded));
    for (const ProcessId node : {0U, 1U, 2U}) {
      lab.nodes[node].options.hold_versions = false;
      lab.start<Tally>(node, old_format);
      add_for_a_while(lab);
      expect_versions(lab, 1, 1);
    }
    for (const Lab::Node& node : lab.nodes) CHECK(!node.log.text.contains("diverged"));
  }
}

TEST_CASE("one member holds the whole group, also while it is down") {
  Lab lab(3);
  lab.start_all<Tally>(old_format);
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.nodes[2].options.hold_versions = true;
  for (const ProcessId node : {2U, 1U, 0U}) lab.start<Tally2>(node);
  CHECK(lab.status(0).held_back == "n3:7001 runs with --hold-versions");
  lab.stop(2);
  lab.start<Tally2>(0);
  add_for_a_while(lab);
  expect_versions(lab, 1, 1);
  lab.nodes[2].options.hold_versions = false;
  lab.start<Tally2>(2);
  expect_versions(lab, 2, 2);
}

TEST_CASE("a new group is not held at earlier versions") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.hold_versions = true;
  lab.start_all<Tally2>();
  CHECK(lab.send(Clear{"a"}) == "done");
  lab.pass(1s);
  expect_versions(lab, 2, 2);
  CHECK(lab.status(0).held_back.empty());
}

}  // namespace
}  // namespace piccolo::tally
