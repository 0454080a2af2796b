// What operators do with a running group: found it, watch it, change it, back it up, and limit it.

#include <algorithm>
#include <list>
#include <string>

#include "lab.hpp"

namespace piccolo::tally {
namespace {

TEST_CASE("members found exactly one group, whichever of them each lists first") {
  for (unsigned firsts = 0; firsts < 27; ++firsts) {
    CAPTURE(firsts);
    Lab lab(3);
    unsigned rest = firsts;
    for (Lab::Node& node : lab.nodes) {
      std::vector<HostPort>& members = node.options.members;
      std::swap(members[0], members[rest % 3]);
      if ((firsts + rest) % 2 == 1) std::swap(members[1], members[2]);
      rest /= 3;
    }
    lab.start_all<Bench>();
    CHECK(lab.send(Add{"a", 1}) == "1");
    lab.pass(1s);
    for (const ProcessId node : {0U, 1U, 2U}) {
      const replication::Status status = lab.status(node);
      CHECK(status.group != 0);
      CHECK(status.group == lab.status(0).group);
      CHECK(status.commands == 1);
      CHECK(status.warning == "");
    }
    // With the same first address everywhere, that member is the founder.
    if (firsts % 13 == 0) CHECK(lab.status(firsts / 13).role == "leader");
  }
}

TEST_CASE("a member whose list could found a second group blocks additions, and has a warning") {
  Lab lab(3);
  const std::vector<HostPort> all = lab.nodes[0].options.members;
  lab.nodes[0].options.members = {all[0]};
  lab.start_all<Bench>();
  Caller<> caller(lab);
  CHECK(lab.status(0).warning == "");
  const Result<void> refused = caller.wait(caller.client().add_member(all[1]));
  REQUIRE(words(refused) == words(Error::second_group));
  CHECK(!replication::may_have_been_executed(refused.error()));
  CHECK(caller.log.text.contains("n1:7001 would list only 1 of 2 members"));
  lab.nodes[0].options.members = all;
  lab.start<Bench>(0);
  CHECK(lab.status(0).members.size() == 1);
  for (const ProcessId node : {1U, 2U}) REQUIRE(caller.wait(caller.client().add_member(all[node])));
  REQUIRE(caller.let_lead(1));
  lab.nodes[0].options.members = {all[0]};
  lab.start<Bench>(0);
  CHECK(lab.status(0).is_ready());
  CHECK(lab.status(0).warning.starts_with("lists only 1 of 3 members"));
  CHECK(lab.status(1).warning == "");
  const auto peers = lab.status(1).members;
  CHECK(std::ranges::count(peers, lab.status(0).warning, &replication::Status::Peer::problem) == 1);
  lab.nodes[0].options.members = all;
  lab.start<Bench>(0);
  CHECK(lab.status(0).warning == "");
}

TEST_CASE("a member is not ready while it is far behind") {
  for (const bool needs_snapshot : {false, true}) {
    CAPTURE(needs_snapshot);
    Lab lab(3);
    for (Lab::Node& node : lab.nodes) node.options.log_bytes = needs_snapshot ? 256 : 1U << 30U;
    lab.start_all<Bench>();
    {
      const InjectedFault away = lab.world.inject(Clog{2});
      for (char key = 'a'; key < 'u'; ++key) lab.send(Add{std::string(50'000, key), 1});
      lab.pass(3s);
      lab.world.inject(Throttle{0, 2, 100'000}).detach();
    }
    bool is_reported = false;
    for (int step = 0; step < 300 && lab.status(2).commands < 15; ++step) {
      CAPTURE(step);
      REQUIRE(!lab.status(2).is_ready());
      is_reported = is_reported || lab.status(0).members.at(2).problem.contains("is far behind");
      lab.pass(100ms);
    }
    CHECK(is_reported);
    lab.pass(10s);
    CHECK(lab.status(2).commands == 20);
    CHECK(lab.status(2).problem == "");
  }
}

TEST_CASE("a member stays ready while its own snapshot holds up its commands") {
  Lab lab(3);
  lab.nodes[2].options.log_bytes = 256;
  lab.start_all<Bench>();
  Caller<> caller(lab);
  lab.world.inject(SlowDisk{2, 25ms, "snapshots/*"}).detach();
  REQUIRE(caller.propose(Fill{200, 100}));
  std::uint64_t largest_lag = 0;
  for (int step = 0; step < 80; ++step) {
    REQUIRE(caller.propose(Add{"a", 1}));
    lab.pass(100ms);
    CAPTURE(step);
    REQUIRE(lab.status(2).problem == "");
    largest_lag = std::max(largest_lag, lab.status(0).commands - lab.status(2).commands);
  }
  CHECK(largest_lag > 20);
}

TEST_CASE("a leader that is removed hands over without an election timeout") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.leader_timeout = 3s;
  lab.start_all<Bench>();
  Caller<> caller(lab);
  REQUIRE(caller.let_lead(0));
  const auto& removal = caller.begin(caller.client().remove_member(lab.nodes[0].options.address));
  for (int count = 1; count <= 100; ++count)
    REQUIRE(words(caller.propose(Add{"a", 1}, 1s)) == std::to_string(count));
  CHECK(words(caller.wait(removal)) == "done");
  CHECK(lab.status(1).leader != "n1:7001");
  CHECK(words(caller.propose(Add{"a", 1}, 1s)) == "101");
}

TEST_CASE("a removal does not wait for the leader timeout") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.leader_timeout = 3s;
  lab.start_all<Bench>();
  Caller<> caller(lab);
  REQUIRE(caller.let_lead(1));
  REQUIRE(caller.let_lead(0));
  const TimePoint began = lab.world.now();
  const auto& removal = caller.begin(caller.client().remove_member(lab.nodes[0].options.address));
  CHECK(words(caller.wait(removal)) == "done");
  CHECK(words(caller.propose(Add{"a", 1}, 1s)) == "1");
  CHECK(lab.world.now() - began < 1500ms);
}

TEST_CASE("a slow backup is completed although its client also sends commands") {
  Lab lab(3);
  lab.start_all<Bench>();
  Caller<> caller(lab);
  REQUIRE(caller.propose(Fill{200, 100}));
  for (const HostId host : {0U, 1U, 2U})
    lab.world.inject(SlowDisk{host, 25ms, "snapshots/*"}).detach();
  const auto& backup = caller.begin(caller.client().backup([](std::string_view) {}, 30s));
  for (int count = 1; !backup.is_done; ++count) {
    REQUIRE(words(caller.propose(Add{"a", 1}, 30s)) == std::to_string(count));
    lab.pass(100ms);
  }
  CHECK(words(backup.result) == "done");
  CHECK(lab.nodes[0].log.count("Sent a backup") == 1);
}

TEST_CASE("beyond its limit, a leader refuses clients but serves operators") {
  Lab lab(1);
  lab.nodes[0].options.clients_max = 2;
  lab.start<Bench>(0);
  std::list<Caller<>> callers;
  for (int count = 0; count < 40; ++count) callers.emplace_back(lab);
  CHECK(words(callers.front().propose(Add{"a", 1})) == "1");
  Caller<> late(lab);
  CHECK(words(late.propose(Add{"a", 1}, 2s)) == words(Error::too_many_clients));
  CHECK(words(late.wait(late.client().read(Get{"a"}, 2s))) == words(Error::too_many_clients));
  CHECK(late.wait(late.client().status_of_leader(2s)).value().commands == 1);
  CHECK(late.backup().has_value());
  CHECK(lab.nodes[0].log.text.contains("raise `clients_max`"));
  CHECK(lab.metrics(0).contains("\nreplication_clients_max 2\n"));
  callers.clear();
  CHECK(words(late.propose(Add{"a", 1})) == "2");
  CHECK(lab.status(0).clients == 1);
}

TEST_CASE("the group forgets sessions early if their replies are too large") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.session_bytes_max = 10'000;
  lab.start_all<Bench>();
  for (int client = 0; client < 20; ++client) CHECK(lab.send(Blob{3000}).size() > 100);
  lab.pass(3s);
  CHECK(lab.status(0).sessions >= 3);
  CHECK(lab.status(0).sessions <= 5);
  CHECK(lab.status(1).sessions == lab.status(0).sessions);
  CHECK(!lab.status(1).has_diverged);
}

TEST_CASE("a client releases a large reply, whether it goes on or ends, and closes its session") {
  Lab lab(1);
  lab.start<Bench>(0);
  Caller<> caller(lab);
  CHECK(caller.propose(Blob{50'000}).value().size() == 50'000);
  lab.send(Blob{50'000});
  lab.pass(1s);
  CHECK(caller.backup().value().size() < 2000);
  CHECK(lab.status(0).sessions == 2);
  CHECK(words(caller.wait(caller.client().close_session(1s))) == "done");
  CHECK(lab.status(0).sessions == 1);
  CHECK(lab.status(0).commands == 2);
  CHECK(words(caller.propose(Add{"a", 1})) == "1");
}

// ---- ports without TLS ----

// A simulated network that judges addresses as the real one does.
class ExposedNetwork final : public Network {
 public:
  explicit ExposedNetwork(Network& inner) : inner_(inner) {}

  Result<Listener> listen(const Endpoint& local, const ListenOptions& options) override {
    return inner_.listen(local, options);
  }
  Result<DatagramSocket> bind_datagram(const Endpoint& local,
                                       const DatagramOptions& options) override {
    return inner_.bind_datagram(local, options);
  }
  Result<std::vector<Address>> local_addresses() override { return inner_.local_addresses(); }
  void start_connect(ConnectOperation& call) override { inner_.start_connect(call); }
  void forget_connect(ConnectOperation& call) noexcept override { inner_.forget_connect(call); }
  void start_resolve(ResolveOperation& call) override { inner_.start_resolve(call); }
  void forget_resolve(ResolveOperation& call) noexcept override { inner_.forget_resolve(call); }

 private:
  Network& inner_;
};

Task<Result<void>> run_exposed(Env& env, Lab::Node& node) {
  ExposedNetwork network(env.network);
  Env exposed{env.executor, network,    env.storage,  env.clock,  env.random,
              env.log,      env.probes, env.failures, env.workers};
  replication::Member<Bench> member(exposed, node.options);
  co_return co_await member.run();
}

TEST_CASE("a member without TLS refuses ports that other machines can reach") {
  const auto starts = [](const char* listen_host, bool no_tls) {
    Lab lab(1);
    Lab::Node& node = lab.nodes[0];
    node.options.listen_host = listen_host;
    node.options.no_tls = no_tls;
    node.run = &run_exposed;
    lab.world.start(0);
    lab.pass(3s);
    if (lab.world.running(0)) return true;
    CHECK(node.outcome == failure(Errc::tls_required));
    CHECK(node.log.text.contains("`no_tls = true`"));
    CHECK(!node.log.text.contains("Listening"));
    return false;
  };
  for (const char* host : {"", "0.0.0.0", "::"}) {
    CAPTURE(host);
    CHECK(!starts(host, false));
  }
  for (const char* host : {"127.0.0.1", "localhost"}) {
    CAPTURE(host);
    CHECK(starts(host, false));
  }
  CHECK(starts("", true));
  CHECK(starts("0.0.0.0", true));
}

// ---- certificates ----

using tls::detail::SimulatedRun;

replication::ClientOptions certified_as(const std::string& name) {
  return {.identity = SimulatedRun::identity_of({name}, true)};
}

TEST_CASE("only administrators may change the members or take a backup") {
  const SimulatedRun certificates(Draws(1));
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) {
    node.options.read_identity = [own = SimulatedRun::identity_of({node.options.address.host})] {
      return own;
    };
    node.options.administrators = {"root", "operator"};
  }
  lab.start_all<Bench>();
  const HostPort& third = lab.nodes[2].options.address;
  Caller<> app(lab, certified_as("app"));
  CHECK(words(app.propose(Add{"a", 1})) == "1");
  CHECK(app.wait(app.client().status_of_leader(2s)).has_value());
  CHECK(words(app.backup()) == words(Error::not_permitted));
  CHECK(words(app.let_lead(1)) == words(Error::not_permitted));
  CHECK(words(app.wait(app.client().remove_member(third))) == words(Error::not_permitted));
  CHECK(words(app.wait(app.client().add_member(third))) == words(Error::not_permitted));
  CHECK(lab.nodes[0].log.text.contains("its certificate is for `app`"));
  Caller<> administrator(lab, certified_as("operator"));
  CHECK(administrator.backup().has_value());
  CHECK(words(administrator.let_lead(1)) == "done");
  CHECK(words(administrator.wait(administrator.client().remove_member(third))) == "done");

  lab.nodes[0].options.read_identity = nullptr;
  CHECK_THROWS_AS(replication::detail::check_options(lab.nodes[0].options), std::invalid_argument);
}

TEST_CASE("without a list of administrators, only a member's certificate may administer") {
  const SimulatedRun certificates(Draws(1));
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) {
    node.options.read_identity = [own = SimulatedRun::identity_of({node.options.address.host})] {
      return own;
    };
  }
  lab.start_all<Bench>();
  const HostPort& third = lab.nodes[2].options.address;
  Caller<> app(lab, certified_as("n2"));  // the name of a member is not enough
  CHECK(words(app.propose(Add{"a", 1})) == "1");
  CHECK(words(app.backup()) == words(Error::not_permitted));
  CHECK(words(app.let_lead(1)) == words(Error::not_permitted));
  CHECK(words(app.wait(app.client().remove_member(third))) == words(Error::not_permitted));
  CHECK(words(app.wait(app.client().add_member(third))) == words(Error::not_permitted));
  Caller<> member(lab, {.identity = SimulatedRun::identity_of({"n2"})});
  CHECK(member.backup().has_value());
  CHECK(words(member.wait(member.client().remove_member(third))) == "done");
}

TEST_CASE("a certificate that is refused on a reload is used on neither port") {
  const SimulatedRun certificates(Draws(1));
  tls::Identity files = SimulatedRun::identity_of({"n1"});
  Lab lab(1);
  lab.nodes[0].options.read_identity = [&files] { return files; };
  lab.start<Bench>(0);
  files = SimulatedRun::identity_of({"other"});
  lab.world.reload(0);
  lab.pass(1s);
  CHECK(lab.nodes[0].log.count("Keeping the old certificates") == 1);
  CHECK(lab.nodes[0].log.count("Reloaded the certificates") == 0);
  CHECK(words(Caller<>(lab, certified_as("app")).propose(Add{"a", 1})) == "1");
  files = SimulatedRun::identity_of({"n1", "other"});
  lab.world.reload(0);
  lab.pass(1s);
  CHECK(lab.nodes[0].log.count("Reloaded the certificates") == 1);
  CHECK(words(Caller<>(lab, certified_as("app")).propose(Add{"a", 1})) == "2");
}

}  // namespace
}  // namespace piccolo::tally
