// Disasters: a group is restored from a backup, or its members have different states.

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "lab.hpp"
#include "restoring.hpp"

namespace piccolo::tally {
namespace {

std::uint64_t next_index(Lab& lab) { return Caller<>(lab).propose(Now{}).value().index; }

TEST_CASE("each restore makes the index jump, but not the count of commands") {
  for (const std::uint32_t format : {old_format, replication::detail::newest_format}) {
    Lab lab(1);
    lab.start<Bench>(0, format);
    CHECK(lab.send(Add{"a", 5}) == "5");
    std::string backup = Caller<>(lab).backup().value();
    std::uint64_t commands = 1;
    std::uint64_t highest = next_index(lab);
    CHECK(highest == 2);
    for (int round = 0; round < 4; ++round) {
      CAPTURE(format, round);
      restore(lab, backup);
      lab.start<Bench>(0);
      CHECK(lab.status(0).format == 2);
      CHECK(lab.status(0).commands == commands);
      CHECK(lab.metrics(0).contains("\nreplication_commands_total " + std::to_string(commands) +
                                    "\n"));
      const std::uint64_t first = next_index(lab);
      CHECK(first > highest + 1000);
      // Numbers that are ahead of the clock could repeat after the next restore.
      if (round == 0) CHECK(first % 1000 == 1);
      // The last two rounds use a backup of a restored group.
      if (round == 1) backup = Caller<>(lab).backup().value();
      if (round == 1) ++commands;
      lab.start<Bench>(0);
      highest = next_index(lab);
      CHECK(highest == first + 1);
      CHECK(lab.send(Get{"a"}) == "5");
    }
  }
}

TEST_CASE("a later restore gives higher numbers, or refuses unless repeats are allowed") {
  enum class WrongClock : std::uint8_t { ahead_at_command, ahead_at_restore, behind_now };
  using enum WrongClock;
  for (const WrongClock wrong : {ahead_at_command, ahead_at_restore, behind_now}) {
    CAPTURE(wrong);
    Lab lab(1);
    lab.start<Bench>(0);
    CHECK(lab.send(Add{"a", 5}) == "5");
    std::string backup = Caller<>(lab).backup().value();
    if (wrong == ahead_at_restore) lab.world.inject(ClockStep{0, 24h});
    restore(lab, backup);
    if (wrong == ahead_at_command) lab.world.inject(ClockStep{0, 24h});
    lab.start<Bench>(0);
    std::uint64_t highest = next_index(lab);
    backup = Caller<>(lab).backup().value();
    lab.world.inject(ClockStep{0, -24h});
    for (const bool keeps_numbering : {false, true}) {
      CHECK(try_restore(lab, backup, {.keeps_numbering = keeps_numbering})
                .ends_with("restore anyway with --allow-repeated-numbers"));
    }
    const auto check_higher_index = [&] {
      lab.start<Bench>(0);
      const std::uint64_t index = next_index(lab);
      CHECK(index > std::exchange(highest, index));
      CHECK(lab.send(Get{"a"}) == "5");
    };
    // The flag gives the best numbers that the backup allows.
    for (int round = 0; round < (wrong == ahead_at_command ? 2 : 1); ++round) {
      CHECK(try_restore(lab, backup, {.allows_repeats = true}) == "");
      check_higher_index();
    }
    lab.world.inject(ClockStep{0, 48h});
    for (int round = 0; round < 2; ++round) {
      restore(lab, backup);
      check_higher_index();
    }
  }
}

TEST_CASE("a restore of an old backup only suits an old program if it keeps the numbering") {
  Lab lab(1);
  lab.start<Bench>(0, old_format);
  CHECK(next_index(lab) == 1);
  const std::string backup = Caller<>(lab).backup().value();
  CHECK(next_index(lab) == 2);
  restore(lab, backup, true);
  lab.start<Bench>(0, old_format);
  CHECK(next_index(lab) == 2);
  restore(lab, backup);
  lab.start<Bench>(0, old_format);
  CHECK(lab.nodes[0].outcome == failure(Errc::unknown_version));
}

TEST_CASE("a running client moves to a restored group, and does not send a command again") {
  Lab lab(1);
  lab.start<Bench>(0);
  Caller<> caller(lab);
  CHECK(words(caller.propose(Add{"a", 1})) == "1");
  const std::string backup = caller.backup().value();
  const std::uint64_t old_group = lab.status(0).group;
  lab.world.inject(StalledDisk{0}).heal_at(lab.world.now() + 300ms);
  const replication::Proposal payment(Add{"sent", 1});
  const auto& sent = caller.begin(caller.client().submit(payment, 60s));
  lab.pass(100ms);
  lab.world.terminate(0);
  lab.pass(1s);
  restore(lab, backup);
  const auto& unsent = caller.begin(caller.client().propose(Add{"unsent", 1}, 60s));
  lab.start<Bench>(0);
  CHECK(lab.status(0).group != old_group);
  CHECK(words(caller.wait(sent)) == words(Error::outcome_unknown));
  CHECK(words(caller.wait(unsent)) == "1");
  CHECK(words(caller.settle(payment)) == words(Error::outcome_unknown));
  CHECK(words(caller.submit(payment, 5s)) == words(Error::outcome_unknown));
  CHECK(words(caller.propose(Add{"a", 1})) == "2");
  CHECK(words(caller.wait(caller.client().read(Get{"sent"}, 5s))) == "0");
  CHECK(caller.log.count("The members now belong to the group") == 1);
}

TEST_CASE("a client stays with its group while one member still has the old id") {
  Lab lab(3);
  lab.start_all<Bench>();
  Caller<> caller(lab);
  CHECK(words(caller.propose(Add{"a", 1})) == "1");
  const std::string backup = caller.backup().value();
  restore(lab, backup);
  lab.start<Bench>(0);
  CHECK(words(caller.propose(Add{"a", 10})) == "11");
  lab.stop(1);
  lab.pass(3s);
  const Result<std::int64_t> refused = caller.propose(Add{"a", 100}, 5s);
  REQUIRE(!refused);
  CHECK(!replication::may_have_been_executed(refused.error()));
  CHECK(lab.status(0).commands == 1);
  CHECK(caller.log.count("but this client stays with") == 1);
  CHECK(caller.log.count("now belong to") == 0);
  lab.stop(2);
  CHECK(words(caller.propose(Add{"a", 1})) == "2");
  CHECK(caller.log.count("now belong to") == 1);
}

// ---- divergence ----

constexpr std::string_view outvoted = "its state differs from that of the majority";

void keep_adding(Lab& lab) {
  for (int round = 0; round < 12; ++round) {
    lab.send(Add{"a", 1});
    lab.pass(500ms);
  }
}

TEST_CASE("a copy of a diverged leader does not outvote the correct member") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.log_bytes = 256;
  lab.start<Skewed>(0);
  lab.start<Tally>(1);
  lab.start<Tally>(2);
  lab.wipe(2);
  keep_adding(lab);
  REQUIRE(lab.status(0).role == "leader");
  for (int start = 0; start < 2; ++start) {
    lab.start<Skewed>(2);
    keep_adding(lab);
    REQUIRE(lab.status(2).commands == lab.status(0).commands);
    CHECK(lab.status(1).has_diverged);
    CHECK(lab.status(1).problem == "");
  }
  CHECK(!lab.nodes[1].log.text.contains("start it with an empty one"));
  CHECK(lab.nodes[1].log.text.contains("Do not delete any directory"));
  Caller<> caller(lab);
  CHECK(caller.backup().has_value());
  CHECK(caller.log.text.contains("this backup may hold the wrong data"));
}

TEST_CASE("a verdict survives a restart, and ends when the state is replaced or agrees") {
  for (const bool is_replaced : {false, true}) {
    CAPTURE(is_replaced);
    Lab lab(3);
    lab.start<Tally>(0);
    lab.start<Tally>(1);
    lab.start<Skewed>(2);
    CHECK(lab.send(Add{"a", 1}) == "1");
    lab.pass(5s);
    CHECK(lab.status(2).problem == outvoted);
    CHECK(lab.status(0).members.at(2).problem == "has another state than the majority");
    lab.stop(1);  // without it, there is no majority for a new verdict
    lab.start<Skewed>(2);
    CHECK(lab.status(2).problem == outvoted);
    lab.start<Tally>(1);
    if (is_replaced) lab.wipe(2);
    lab.start<Tally>(2);
    lab.pass(10s);
    for (const ProcessId node : {0U, 1U, 2U}) {
      CHECK(lab.status(node).problem == "");
      CHECK(!lab.status(node).has_diverged);
    }
    CHECK(Caller<>(lab).let_lead(2).has_value());
    CHECK(lab.send(Get{"a"}) == "1");
  }
}

TEST_CASE("agreement on an old snapshot does not end a verdict when all members restart") {
  Lab lab(3);
  lab.start<Tally>(0);
  lab.start<Tally>(1);
  lab.start<Skewed>(2);
  for (const ProcessId node : {0U, 1U, 2U}) {
    Caller<> caller(lab);
    REQUIRE(caller.let_lead(node).has_value());
    REQUIRE(caller.backup().has_value());  // it takes a snapshot
  }
  REQUIRE(Caller<>(lab).let_lead(0).has_value());
  CHECK(lab.send(Add{"a", 1}) == "1");
  lab.pass(5s);
  REQUIRE(lab.status(2).problem == outvoted);
  for (const ProcessId node : {0U, 1U, 2U}) lab.stop(node);
  lab.start<Tally>(0);
  lab.start<Skewed>(2);
  lab.pass(10s);
  CHECK(lab.status(2).problem == outvoted);
  CHECK(!lab.nodes[2].log.text.contains("agrees with that of the majority again"));
}

}  // namespace
}  // namespace piccolo::tally
