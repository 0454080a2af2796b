// A client finds out what has become of a command whose outcome was unknown, and the group limits
// the replies that it keeps for this.

#include <list>
#include <vector>

#include "lab.hpp"
#include "state/sessions.hpp"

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

// ---- the limit on saved replies ----

constexpr std::uint64_t bytes_max = 100'000;

// The client cannot hear the leader, so the command is executed and its session keeps the reply.
replication::Proposal<Blob> leave_open(Lab& lab, Caller<>& caller, std::size_t bytes) {
  REQUIRE(caller.propose(Now{}));
  const replication::Proposal blob(Blob{bytes});
  const InjectedFault cut = lab.world.inject(Cut{0, caller.host});
  REQUIRE(words(caller.submit(blob, 400ms)) == words(Error::outcome_unknown));
  return blob;
}

void limit_replies(Lab& lab, std::uint64_t bytes) {
  for (Lab::Node& node : lab.nodes) node.options.session_bytes_max = bytes;
  lab.start_all<Bench>();
  REQUIRE(lab.status(0).role == "leader");
}

TEST_CASE("the client whose replies exceed the limit loses its session, and no other does") {
  Lab lab(3);
  limit_replies(lab, bytes_max);
  std::list<Caller<>> callers;
  std::vector<replication::Proposal<Blob>> modest;
  for (const std::size_t bytes : {1U, 20'000U, 20'000U, 20'000U})
    modest.push_back(leave_open(lab, callers.emplace_back(lab), bytes));
  Caller<> greedy(lab);
  const replication::Proposal<Blob> large = leave_open(lab, greedy, bytes_max / 2);
  CHECK(lab.send(Add{"a", 1}) == "1");

  lab.start<Bench>(0);  // it replays the log
  CHECK(words(greedy.settle(large)) == words(Error::session_expired));
  auto blob = modest.begin();
  for (Caller<>& caller : callers) CHECK(caller.settle(*blob++).has_value());
  CHECK(words(greedy.propose(Add{"a", 1})) == "2");
  lab.pass(15s);
  for (const ProcessId node : {0U, 1U, 2U}) {
    CHECK(lab.status(node).sessions == 6);
    CHECK(!lab.status(node).has_diverged);
  }
}

TEST_CASE("a crowd of small sessions pays before an active client, and a tiny session never does") {
  constexpr std::uint64_t limit = 102'400;  // so sessions of up to 100 bytes are small
  replication::detail::Sessions sessions;
  const auto open = [&sessions](std::size_t bytes) {
    const std::uint64_t id = sessions.open(sessions.size(), WallTime());
    sessions.save_reply(*sessions.use(id, WallTime()), 1, std::string(bytes, 'r'));
    return id;
  };
  open(1);
  const std::vector oldest{open(50), open(50)};
  while (sessions.reply_bytes() + 50 <= limit) open(50);
  CHECK(sessions.causes_of_excess(limit).empty());
  open(90);
  CHECK(sessions.causes_of_excess(limit) == oldest);
  const std::vector largest{open(5000)};
  CHECK(sessions.causes_of_excess(limit + 100) == largest);
}

TEST_CASE("in format 1, the limit on saved replies ends the least recently used sessions") {
  Lab lab(1);
  lab.nodes[0].options.session_bytes_max = 10'000;
  lab.start<Bench>(0, old_format);
  for (int client = 0; client < 10; ++client) lab.send(Blob{3000});
  CHECK(lab.status(0).sessions <= 5);
}

// ---- a command that waits ----

// Its members execute `Add`, but `Clear` waits until an old member comes back.
struct HalfUpgraded {
  HalfUpgraded() {
    for (const ProcessId node : {0U, 1U}) lab.start<Tally2>(node);
    lab.start<Tally>(2);
    lab.stop(2);
  }
  Lab lab{3};
};

TEST_CASE("a waiting command does not make the group keep the replies to later ones") {
  for (const bool is_canceled : {false, true}) {
    HalfUpgraded group;
    Lab& lab = group.lab;
    Caller<Tally2> caller(lab);
    REQUIRE(caller.propose(Add{"a", 1}));
    const std::size_t before = caller.backup().value().size();
    auto& waiting = caller.begin(caller.client().propose(Clear{"a"}, 60s));
    for (int count = 0; count < 200; ++count) REQUIRE(caller.propose(Add{"a", 1}));
    REQUIRE(!waiting.is_done);
    CHECK(caller.backup().value().size() < before + 100);
    CHECK(lab.status(lab.leader()).sessions == 2);

    waiting.is_canceled = is_canceled;
    lab.start<Tally2>(2);
    CHECK(caller.wait(waiting).has_value() == !is_canceled);
    lab.pass(1s);
    CHECK(lab.status(lab.leader()).sessions == 1);
    CHECK(lab.send(Get{"a"}) == (is_canceled ? "201" : "0"));
  }
}

TEST_CASE("a busy client keeps its session while no command waits") {
  Payer payer;
  Caller<>& caller = payer.caller;
  for (int round = 0; round < 20; ++round) {
    for (int count = 0; count < 50; ++count)
      caller.begin(caller.client().propose(Add{"paid", 1}, 10s));
    payer.lab.pass(5ms);
    CHECK(payer.lab.status(0).sessions == 1);
  }
  CHECK(payer.paid_in_the_end() == "1000");
}

Task<void> clear_when_possible(replication::Leader<Tally2>& leader) {
  const Clear clear{"a"};
  static_cast<void>(co_await leader.propose(clear));
}

Task<void> add_beside_a_waiting_command(Env& env, replication::Leader<Tally2>& leader) {
  Scope scope(env.executor);
  scope.spawn(clear_when_possible(leader));
  const Add add{"a", 1};
  for (int count = 0; count < 200; ++count) static_cast<void>(co_await leader.propose(add));
  co_await scope.join();
}

TEST_CASE("a leader task's waiting command does not make the group keep later replies") {
  HalfUpgraded group;
  Lab& lab = group.lab;
  Caller<Tally2> caller(lab);
  REQUIRE(caller.propose(Add{"a", 1}));
  const std::size_t before = caller.backup().value().size();
  for (const ProcessId node : {0U, 1U}) {
    lab.nodes[node].leader_task = replication::LeaderTask<Tally2>(&add_beside_a_waiting_command);
    lab.stop(node);
  }
  for (const ProcessId node : {0U, 1U}) lab.start<Tally2>(node);
  lab.pass(10s);
  CHECK(lab.send(Get{"a"}) == "201");
  CHECK(caller.backup().value().size() < before + 100);
  lab.start<Tally2>(2);
  CHECK(lab.send(Get{"a"}) == "0");
}

}  // namespace
}  // namespace piccolo::tally
