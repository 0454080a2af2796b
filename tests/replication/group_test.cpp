// Scripted situations of a simulated group, which the campaigns of its world do not reach.

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/net_sim/world.hpp"
#include "tally.hpp"

namespace piccolo::tally {
namespace {

using namespace std::chrono_literals;
using replication::Error;

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces `apply`
// With the same name as `Tally`, but its `apply` gives another result.
struct Skewed : Tally {
  std::int64_t apply(const Add& add) { return counts[add.key] += add.amount + 1; }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

struct Other : Tally {
  static constexpr std::string_view name = "Other";
};

class MemberLog final : public Logger {
 public:
  MemberLog() : Logger(LogLevel::info) {}
  std::string text;

 private:
  void write(LogLevel /*level*/, std::string_view line) override { text.append(line).append("\n"); }
};

class Lab {
 public:
  struct Node {
    std::function<Task<Result<void>>(Env&, Node&)> run;
    replication::MemberOptions options;
    std::function<replication::Status()> status;
    MemberLog log;
    Result<void> outcome;
  };

  explicit Lab(std::size_t count) : nodes(count) {
    std::vector<HostPort> members;
    for (std::size_t node = 0; node < count; ++node) {
      members.emplace_back("n" + std::to_string(node + 1), 7001);
      clients_.emplace_back(members.back().host, 7000);
    }
    for (std::size_t node = 0; node < count; ++node) {
      nodes[node].options = {.address = members[node], .client_port = 7000, .members = members};
      world.add_process(world.add_host(members[node].host), members[node].host,
                        [this, node](Env& env) { return serve(env, nodes[node]); });
    }
    client_ = world.add_process(world.add_host("client"), "client",
                                [this](Env& env) { return script_(env); });
  }
  ~Lab() { world.end_programs(); }
  Lab(const Lab&) = delete;
  Lab& operator=(const Lab&) = delete;

  template <class M>
  void start(ProcessId node) {
    stop(node);
    nodes[node].run = &run_member<M>;
    world.start(node);
    pass(3s);
  }
  void stop(ProcessId node) {
    if (!world.running(node)) return;
    world.stop(node);
    pass(1s);
    REQUIRE(!world.running(node));
  }
  void pass(Duration time) { REQUIRE(world.run_until(world.now() + time)); }

  // Each call has a new client. It returns the reply, or the name of the error.
  std::string send(const std::string& name, const std::string& body, std::uint32_t since = 1,
                   std::string_view application = "Tally") {
    Result<std::string> reply;
    script_ = [&](Env& env) { return ask(env, application, name, since, body, reply); };
    world.start(client_);
    while (world.running(client_)) pass(10ms);
    return reply ? replication::detail::text_of(*reply, nullptr) : error_name(reply.error());
  }
  template <class R>
  std::string send(const R& request) {
    return send(std::string(R::name), rpc::Codec<R>::encode(request),
                replication::detail::since_of<R>());
  }

  std::vector<Node> nodes;
  World world{1, WorldOptions()};

 private:
  template <class M>
  static Task<Result<void>> run_member(Env& env, Node& node) {
    replication::Member<M> member(env, node.options);
    node.status = [&member] { return member.status(); };
    CHECK(member.state() == nullptr);
    co_return co_await member.run();
  }
  static Task<void> serve(Env& env, Node& node) {
    Env logged{env.executor, env.network, env.storage,  env.clock,  env.random,
               node.log,     env.probes,  env.failures, env.workers};
    Task<Result<void>> running = node.run(logged, node);
    node.outcome = co_await std::move(running);
  }
  Task<void> ask(Env& env, std::string_view application, const std::string& name,
                 std::uint32_t since, const std::string& body, Result<std::string>& reply) {
    replication::ClientBase client(env, application, clients_);
    Scope scope(env.executor);
    scope.spawn(client.run());
    const bool is_query = name == "Get" || name == "Sum";
    Task<Result<std::string>> exchange = is_query ? client.read_encoded(name, since, body, 5s)
                                                  : client.propose_encoded(name, since, body, 5s);
    reply = co_await std::move(exchange);
    scope.cancel();
    co_await scope.join();
  }

  std::vector<HostPort> clients_;
  ProcessId client_ = 0;
  Program script_;
};

std::string words(Error error) { return error_name(error); }

template <class... Fields>
std::string encoded(const Fields&... fields) {
  return rpc::Codec<std::tuple<Fields...>>::encode({fields...});
}

TEST_CASE("a command that could not be applied does not reach the log") {
  Lab lab(1);
  lab.nodes[0].options.request_bytes_max = 2000;
  lab.start<Tally>(0);
  const std::string key = "a";
  CHECK(lab.send("Subtract", encoded(key, 1)) == words(Error::unknown_request));
  CHECK(lab.send("Add", encoded(1, key)) == words(Error::bad_request));
  CHECK(lab.send("Add", "\xff") == words(Error::bad_request));
  CHECK(lab.send("Add", encoded(key, 1, 2)) == words(Error::unknown_request));
  CHECK(lab.send(Add{std::string(2001, 'a'), 1}) == words(Error::too_large));
  CHECK(lab.send(Add{std::string(100'000, 'a'), 1}) == words(Error::too_large));
  CHECK(lab.send("Add", encoded(key, 1), 1, "Other") == words(Error::other_application));
  CHECK(lab.nodes[0].status().commands == 0);
  CHECK(lab.send(Add{std::string(1990, 'a'), 1}) == "1");
}

TEST_CASE("an exception in apply stops the member until a corrected version starts") {
  Lab lab(1);
  lab.start<Tally>(0);
  CHECK(lab.send(Add{"a", 1}) == "1");
  CHECK(lab.send(Add{"poison", 5}) == words(Error::outcome_unknown));
  for (int start = 0; start < 2; ++start) {
    CHECK(lab.nodes[0].outcome == failure(make_error_code(Error::machine_failed)));
    CHECK(std::exchange(lab.nodes[0].log.text, "")
              .contains("of the log, because `apply` of the command `Add` threw an exception: this "
                        "key is poisoned"));
    lab.start<Tally>(0);
  }
  lab.start<Tally2>(0);
  CHECK(lab.send(Sum{}) == "6");
}

TEST_CASE("a new command is refused until all members know it") {
  Lab lab(3);
  for (ProcessId node = 0; node < 3; ++node) lab.start<Tally>(node);
  CHECK(lab.send(Add{"a", 4}) == "4");
  lab.start<Tally2>(0);
  lab.start<Tally2>(1);
  CHECK(lab.send(Clear{"a"}) == words(Error::not_upgraded));
  CHECK(lab.send("Clear", rpc::Codec<Clear>::encode({"a"}), 1) == words(Error::not_upgraded));
  lab.stop(2);
  CHECK(lab.send(Sum{}) == words(Error::not_upgraded));
  lab.start<Tally>(1);  // until then, a member can go back
  CHECK(lab.send(Add{"b", 1}) == "1");
  lab.start<Tally2>(2);
  lab.start<Tally2>(1);
  CHECK(lab.send(Clear{"a"}) == "done");
  CHECK(lab.send(Sum{}) == "1");
  lab.start<Tally>(2);
  CHECK(lab.nodes[2].outcome == failure(Errc::unknown_version));
}

TEST_CASE("a client finds the leader after stale names have led it to a member that knows none") {
  Lab lab(3);
  for (const ProcessId node : {0U, 1U, 2U}) lab.start<Tally>(node);
  for (const HostId host : {0U, 1U}) lab.world.inject(Partition{host, 2}).detach();
  lab.pass(3s);
  for (const HostId host : {0U, 1U}) {
    lab.world.inject(NameTrouble{host, NameTrouble::What::moved, {}, 2})
        .heal_at(lab.world.now() + 100ms);
  }
  CHECK(lab.send(Add{"a", 1}) == "1");
}

TEST_CASE("a member that diverges is reported, and does not lead") {
  Lab lab(3);
  lab.start<Skewed>(0);
  lab.start<Tally>(1);
  lab.start<Tally>(2);
  REQUIRE(lab.nodes[0].status().role == "leader");
  CHECK(!lab.nodes[1].status().has_diverged);
  CHECK(lab.send(Add{"a", 1}) == "2");
  lab.pass(5s);
  CHECK(lab.nodes[0].status().problem == "its state differs from that of the majority");
  CHECK(lab.nodes[1].status().has_diverged);
  CHECK(lab.nodes[1].log.text.contains("[n1:7001] has diverged"));
  CHECK(lab.send(Get{"a"}) == "1");
}

TEST_CASE("members of different applications refuse each other's connections and directories") {
  Lab lab(2);
  lab.start<Tally>(0);
  lab.start<Other>(1);
  CHECK(lab.nodes[0].log.text.contains("runs `Other`, but this member runs `Tally`"));
  CHECK(lab.nodes[0].status().commit_index == 0);
  lab.start<Tally>(1);
  CHECK(lab.nodes[1].outcome == failure(Errc::foreign_data));
  CHECK(lab.nodes[1].log.text.contains("The directory belongs to `Other`"));
}

Task<Result<void>> create_log_directory(Env& env, Lab::Node& /*node*/) {
  co_return co_await env.storage.create_folder("log");
}

TEST_CASE("a directory with the files of another program is not repaired") {
  Lab lab(2);
  lab.nodes[0].run = &create_log_directory;
  lab.world.start(0);
  lab.pass(1s);
  lab.start<Tally>(0);
  CHECK(lab.nodes[0].outcome == failure(Errc::foreign_data));
  CHECK(lab.nodes[0].log.text.contains("contains `log`, but no member of `Tally`"));
}

TEST_CASE("a damaged member gets the state from the others, and a single one says what to do") {
  for (const ProcessId count : {1U, 3U}) {
    Lab lab(count);
    for (ProcessId node = 0; node < count; ++node) lab.start<Tally>(node);
    CHECK(lab.send(Add{"a", 1}) == "1");
    lab.stop(0);
    lab.world.inject(BitFlip{0, 20, "identity"});
    lab.start<Tally>(0);
    if (count == 1) {
      CHECK(lab.nodes[0].outcome == failure(Errc::damaged_data));
      CHECK(lab.nodes[0].log.text.contains("Restore a backup"));
    } else {
      CHECK(lab.nodes[0].log.text.contains("Repaired"));
      CHECK(lab.nodes[0].status().commands == 1);
    }
  }
}

TEST_CASE("sessions expire by their age and by their number") {
  Lab lab(1);
  lab.nodes[0].options.session_timeout = 10s;
  lab.nodes[0].options.sessions_max = 3;
  lab.start<Tally>(0);
  for (int client = 1; client <= 5; ++client)
    CHECK(lab.send(Add{"a", 1}) == std::to_string(client));
  CHECK(lab.nodes[0].status().sessions == 3);
  lab.pass(11s);
  CHECK(lab.send(Add{"a", 1}) == "6");
  CHECK(lab.nodes[0].status().sessions == 1);
}

}  // namespace
}  // namespace piccolo::tally
