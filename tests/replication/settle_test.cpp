// A client finds out what has become of a command whose outcome was unknown.

#include <vector>

#include "lab.hpp"

namespace piccolo::tally {
namespace {

// A group of three that n1 leads, and a client with a session.
struct Payer {
  explicit Payer(std::uint32_t format = replication::detail::newest_format,
                 Duration session_timeout = 10min) {
    for (Lab::Node& node : lab.nodes) node.options.session_timeout = session_timeout;
    lab.start_all<Bench>(format);
    REQUIRE(lab.status(0).role == "leader");
    REQUIRE(words(caller.propose(Add{"other", 1})) == "1");
  }

  void lose_reply() {
    const InjectedFault cut = lab.world.inject(Cut{0, caller.host});
    REQUIRE(words(caller.submit(payment, 400ms)) == words(Error::outcome_unknown));
  }
  // The command only reaches the log of n1, and the others elect a new leader.
  void lose_command() {
    isolate_leader();
    REQUIRE(words(caller.submit(payment, 200ms)) == words(Error::outcome_unknown));
  }
  void isolate_leader() {
    for (const HostId host : {1U, 2U}) faults.push_back(lab.world.inject(Partition{0, host}));
  }
  void stall_disks() {
    for (const HostId host : {0U, 1U, 2U}) faults.push_back(lab.world.inject(StalledDisk{host}));
  }
  std::string paid_in_the_end() {
    faults.clear();
    lab.pass(5s);
    return lab.send(Get{"paid"});
  }

  Lab lab{3};
  Caller<> caller{lab};
  const replication::Proposal<Add> payment{Add{"paid", 7}};
  std::vector<InjectedFault> faults;
};

TEST_CASE("settle returns the reply of a command that was executed") {
  for (const std::uint32_t format : {old_format, replication::detail::newest_format}) {
    Payer payer(format);
    payer.lose_reply();
    CHECK(words(payer.caller.propose(Add{"paid", 100})) == "107");
    payer.lab.stop(0);
    CHECK(words(payer.caller.settle(payer.payment)) == "7");
    CHECK(words(payer.caller.settle(payer.payment)) == "7");
    CHECK(payer.paid_in_the_end() == "107");
  }
}

TEST_CASE("settle cannot tell while the disks stall, and can be called again") {
  Payer payer;
  payer.stall_disks();
  CHECK(words(payer.caller.submit(payer.payment, 2s)) == words(Error::outcome_unknown));
  CHECK(words(payer.caller.settle(payer.payment, 2s)) == words(Error::outcome_unknown));
  payer.faults.clear();
  CHECK(words(payer.caller.settle(payer.payment)) == "7");
  CHECK(payer.paid_in_the_end() == "7");
}

TEST_CASE("settle rules out a command that was lost with its leader") {
  Payer payer;
  payer.lose_command();
  CHECK(words(payer.caller.settle(payer.payment)) == words(Error::not_executed));
  CHECK(!replication::may_have_been_executed(make_error_code(Error::not_executed)));
  CHECK(words(payer.caller.submit(payer.payment, 5s)) == words(Error::not_executed));
  CHECK(payer.paid_in_the_end() == "0");
}

TEST_CASE("a command that arrives after it was settled is not executed") {
  Payer payer;
  Caller<> administrator(payer.lab);
  payer.faults.push_back(payer.lab.world.inject(Hold{payer.caller.host, 0}));
  CHECK(words(payer.caller.submit(payer.payment, 500ms)) == words(Error::outcome_unknown));
  REQUIRE(administrator.let_lead(1));
  CHECK(words(payer.caller.settle(payer.payment)) == words(Error::not_executed));
  REQUIRE(administrator.let_lead(0));
  CHECK(payer.paid_in_the_end() == "0");
}

TEST_CASE("a canceled command can be settled") {
  for (const bool is_lost : {false, true}) {
    Payer payer;
    is_lost ? payer.isolate_leader() : payer.stall_disks();
    auto& call = payer.caller.begin(payer.caller.client().submit(payer.payment, 10s));
    payer.lab.pass(100ms);
    call.is_canceled = true;
    CHECK(payer.caller.wait(call) == failure(std::errc::operation_canceled));
    if (!is_lost) payer.faults.clear();
    CHECK(words(payer.caller.settle(payer.payment)) ==
          (is_lost ? words(Error::not_executed) : "7"));
    CHECK(payer.paid_in_the_end() == (is_lost ? "0" : "7"));
  }
}

TEST_CASE("a command that was never sent is settled without the group") {
  Lab lab(1);
  Caller<> caller(lab);
  const replication::Proposal unused(Add{"paid", 1});
  const replication::Proposal refused(Add{"paid", 2});
  CHECK(words(caller.submit(refused, 1s)) == words(Error::no_leader));
  CHECK(words(caller.settle(unused)) == words(Error::not_executed));
  CHECK(words(caller.settle(refused)) == words(Error::not_executed));
  lab.start<Bench>(0);
  CHECK(words(caller.submit(unused, 5s)) == words(Error::not_executed));
  CHECK(lab.send(Get{"paid"}) == "0");
}

TEST_CASE("settle does not affect the other commands of a shared client") {
  Payer payer;
  Caller<>& caller = payer.caller;
  payer.isolate_leader();
  const auto& earlier = caller.begin(caller.client().propose(Add{"earlier", 1}, 20s));
  const auto& lost = caller.begin(caller.client().submit(payer.payment, 200ms));
  const auto& later = caller.begin(caller.client().propose(Add{"later", 2}, 20s));
  CHECK(words(caller.wait(lost)) == words(Error::outcome_unknown));
  REQUIRE(!earlier.is_done);
  CHECK(words(caller.settle(payer.payment)) == words(Error::not_executed));
  CHECK(words(caller.wait(earlier)) == "1");
  CHECK(words(caller.wait(later)) == "2");
  CHECK(payer.paid_in_the_end() == "0");
  CHECK(payer.lab.send(Sum{}) == "4");
}

TEST_CASE("a command that is settled during its submit has one outcome") {
  Payer payer;
  payer.isolate_leader();
  const auto& call = payer.caller.begin(payer.caller.client().submit(payer.payment, 20s));
  payer.lab.pass(100ms);
  const Result<std::int64_t> settled = payer.caller.settle(payer.payment);
  CHECK((settled || settled.error() == Error::not_executed));
  CHECK(words(payer.caller.wait(call)) == words(settled));
  CHECK(payer.paid_in_the_end() == (settled ? "7" : "0"));
}

TEST_CASE("a command that is submitted again is executed once") {
  for (const bool is_lost : {false, true}) {
    Payer payer;
    is_lost ? payer.lose_command() : payer.lose_reply();
    CHECK(words(payer.caller.submit(payer.payment, 20s)) == "7");
    CHECK(words(payer.caller.submit(payer.payment, 20s)) == "7");
    CHECK(words(payer.caller.settle(payer.payment)) == "7");
    CHECK(payer.paid_in_the_end() == "7");
  }
}

TEST_CASE("after its session has expired, a command is neither denied nor executed again") {
  Payer payer(replication::detail::newest_format, 5s);
  payer.lose_reply();
  payer.lab.pass(10s);
  CHECK(payer.lab.send(Add{"other", 1}) == "2");
  CHECK(words(payer.caller.submit(payer.payment, 5s)) == words(Error::session_expired));
  CHECK(words(payer.caller.settle(payer.payment)) == words(Error::session_expired));
  CHECK(replication::may_have_been_executed(make_error_code(Error::session_expired)));
  CHECK(words(payer.caller.propose(Add{"other", 1})) == "3");
  CHECK(payer.paid_in_the_end() == "7");
}

TEST_CASE("in format 1, settle executes a command that is still missing") {
  Payer payer(old_format);
  payer.lose_command();
  CHECK(words(payer.caller.settle(payer.payment)) == "7");
  CHECK(payer.paid_in_the_end() == "7");
}

}  // namespace
}  // namespace piccolo::tally
