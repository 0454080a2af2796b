// What the log and the failures of a C++ world say about its nodes.

#include "catch.hpp"
#include "piccolo/rpc.hpp"
#include "piccolo/sim/detail/log_printer.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/testing.hpp"

namespace piccolo::service_test::reports {
namespace {

using namespace std::chrono_literals;

struct Logged {
  std::string log;
  std::optional<sim::Violation> violation;
};

Logged run_logged(std::function<void(sim::Simulation&)> build, std::string fault = {}) {
  const sim::WorldDescription world{"test", "", {}, std::move(build)};
  sim::Scenario scenario(world);
  scenario.duration = 5s;
  scenario.faults = FaultSet::none();
  if (!fault.empty()) scenario.listed = {{ListedFault{"the test", std::move(fault)}}};
  Logged run;
  sim::LogPrinter printer([&](std::string_view line) { run.log.append(line).append("\n"); },
                          sim::LogOptions{.detail = sim::LogDetail::requests});
  run.violation = sim::run_world(world, scenario, 1, &printer).violation;
  return run;
}

Task<void> count_terms(Env& env) {
  env.probes.publish("role", "follower");
  Result<void> slept;
  for (int tick = 0; slept; ++tick) {
    env.probes.publish("term", tick / 2);
    slept = co_await env.clock.sleep_for(500ms);
  }
}

TEST_CASE("published state is in the log, in checks and in the failure, beside its faults") {
  const Logged run = run_logged(
      [](sim::Simulation& sim) {
        const ProcessId node = sim.add_node(sim.add_host("n"), "n", &count_terms);
        sim.always("term rises", [&sim, node, &highest = sim.keep<std::int64_t>(0)] {
          const auto term = sim.world().state_of(node).number("term");
          return !term || std::exchange(highest, *term) <= *term;
        });
        sim.never("stale state", [&world = sim.world(), node] {
          return !world.running(node) && !world.state_of(node).text("role").empty();
        });
      },
      "2200ms kill n, restart in 100ms");
  REQUIRE(run.violation);
  const sim::Violation violation = run.violation.value_or(sim::Violation());
  CHECK(violation.invariant == "term rises");
  CHECK(violation.explanation.contains("n: role=follower term=0"));
  CHECK(violation.explanation.contains("fault: kill n"));
  const std::string line = "state: role=follower term=1\n";
  CHECK(run.log.contains(line));
  CHECK(run.log.find(line) == run.log.rfind(line));
}

TEST_CASE("in production, published values are not used") {
  CHECK_NOTHROW(Probes().publish("text", static_cast<const char*>(nullptr)));
}

struct Entry {
  static constexpr std::array field_names{"index", "password"};
  int index = 0;
  std::string password;
  auto fields() { return std::tie(index, password); }
};
struct Append {
  static constexpr std::string_view name = "ReportedAppend";
  static constexpr std::array field_names{"term", "entries"};
  using Reply = std::variant<int, Entry>;
  int term = 7;
  std::map<int, std::optional<Entry>> entries{{1, Entry{2, "hunter2"}}};
  auto fields() { return std::tie(term, entries); }
};
struct Follow {
  static constexpr std::string_view name = "ReportedFollow";
  static constexpr std::array field_names{"too", "many"};
  using ServerMessage = std::vector<Entry>;
  int from = 3;
  auto fields() { return std::tie(from); }
};

// Types in which `field_names` or `fields` means something else.
struct OneField {
  int value = 0;
  auto fields() { return std::tie(value); }
};
struct WithDataMember : OneField {
  std::vector<std::string> field_names;
};
struct WithVariable : OneField {
  static inline std::vector<std::string> field_names;
};
struct WithoutConstexpr : OneField {
  static inline const std::array<const char*, 1> field_names{"value"};
};
struct WithFunction : OneField {
  static std::vector<std::string> field_names() { return {"value"}; }
};
struct WithType : OneField {
  using field_names = std::array<const char*, 1>;
};
class WithPrivate : public OneField {
  [[maybe_unused]] static constexpr std::array field_names{"secret"};
};
struct WithNumbers : OneField {
  static constexpr std::array field_names{1};
};
struct WithOtherFields {  // it would have its own `Codec`
  static constexpr std::array field_names{"value"};
  const WithOtherFields& fields();
};

template <class... Message>
bool has_no_names() {
  return (rpc::detail::shape_of<Message>()(0, 0).name.empty() && ...);
}

TEST_CASE("a `field_names` that does not have the documented form is ignored") {
  CHECK(has_no_names<WithDataMember, WithVariable, WithoutConstexpr, WithFunction, WithType,
                     WithPrivate, WithNumbers, WithOtherFields>());
  CHECK(!has_no_names<Entry>());
}

Task<void> follow(const Follow& /*request*/, rpc::ServerStream<Follow>& stream) {
  const std::vector<Entry> entries(1);
  co_await stream.send(entries);
}

Task<void> serve(Env& env) {
  rpc::Server server(env);
  server.on<Append>([](const Append& /*request*/) { return Append::Reply(Entry{5, ""}); });
  // g++ crashes on `&follow` in a unity build.
  server.on_stream<Follow>(
      [](const Follow& request, auto& stream) { return follow(request, stream); });
  co_await server.run(Endpoint(Address(), 7000), 500ms);
}

Task<void> ask(Env& env) {
  rpc::Peer peer(env, HostPort("server", 7000));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  const Append append;
  co_await peer.call(append, 4s);
  rpc::ClientStream stream(peer, Follow());
  co_await stream.receive();
  co_await scope.join();
}

TEST_CASE("the log shows requests with the names of their fields, and no connections") {
  const Logged run = run_logged([](sim::Simulation& sim) {
    sim.add_node(sim.add_host("server"), "server", &serve);
    sim.add_client("client", &ask);
  });
  INFO(run.log);
  for (const char* each : {"#1 ReportedAppend {term: 7, entries: {1: [{index: 2, password: ***",
                           "#1 ReportedAppend reply [1, {index: 5, ", "#2 open ReportedFollow [3]",
                           "#2 ReportedFollow message [{index: 0, "})
    CHECK(run.log.contains(each));
  for (const char* each : {"hunter2", "connects to", "accepted", "wrote heartbeat to", " read "})
    CHECK(!run.log.contains(each));
}

Task<void> accept_without_pause(Env& env, int* accepted) {
  auto listener = env.network.listen(Endpoint(Address(), 7000));
  const Fiber* const fiber = co_await this_fiber();
  while (listener && !fiber->cancel_requested()) {
    const auto stream = co_await listener->accept();
    if (stream) ++*accepted;
  }
}

Task<void> connect_twice(Env& env) {
  for (int each = 0; each < 2; ++each) {
    co_await env.clock.sleep_for(1s);
    co_await env.network.connect("server", 7000);
  }
}

TEST_CASE("an accept loop that retries at once outlasts a lack of descriptors") {
  int accepted = 0;
  const Logged run = run_logged(
      [&](sim::Simulation& sim) {
        sim.add_node(sim.add_host("server"), "server",
                     [&](Env& env) { return accept_without_pause(env, &accepted); });
        sim.add_client("client", &connect_twice);
      },
      "900ms server has no descriptors for 2s");
  CHECK(!run.violation);
  CHECK(accepted == 2);
}

TEST_CASE("a failure of linearizability only follows the values of its marked operation") {
  using Model = sim::MapModel<std::string, std::string>;
  sim::History<Model> history;
  TimePoint now;
  const auto record = [&](const Model::Input& input, const Model::Output& output) {
    const auto id = history.call("client", input, now += 1s);
    history.returned(id, output, now += 1s);
  };
  for (const char* each : {"value-1", "value-2", "value-3"})
    record(Model::put("key", each), Model::done());
  record(Model::get("key"), Model::got("value-2"));
  const Logged run = run_logged([&](sim::Simulation& sim) {
    sim.add_node(sim.add_host("server"), "server", &serve);
    sim.add_client("client", &connect_twice);
    sim.at_end("linearizable", [&] { return sim::check_linearizable(history).explanation; });
  });
  CHECK(run.violation.value_or(sim::Violation()).failure.words ==
        std::vector<std::string>{"value-2", "value-3"});
}

}  // namespace
}  // namespace piccolo::service_test::reports
