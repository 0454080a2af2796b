// A node with a client of a replicated service stops at once, even just after a large reply.
#include <piccolo/replication/world.hpp>

using namespace piccolo;
using namespace std::chrono_literals;

struct Fetch {
  static constexpr std::string_view name = "Fetch";
  using Reply = std::string;
  auto fields() { return std::tie(); }
};

struct Source {
  static constexpr std::string_view name = "Source";
  using Commands = std::tuple<Fetch>;
  using Queries = std::tuple<>;
  int fetched = 0;
  auto fields() { return std::tie(fetched); }
  std::string apply(const Fetch&) { return std::to_string(++fetched) + std::string(5000, ' '); }
};

Task<void> serve(Env& env) {
  replication::Member<Source> member(
      env, {.address = {"n1", 7001}, .client_port = 7000, .members = {{"n1", 7001}}});
  co_await member.run();
}

Task<void> fetch(Env& env, bool& has_fetched) {
  const std::vector<HostPort> members{{"n1", 7000}};
  replication::Client<Source> client(env, members);
  Scope scope(env.executor);
  scope.spawn(client.run());
  const Fetch command;
  for (Result<void> slept; slept;) {
    const Result<std::string> reply = co_await client.propose(command, 5s);
    has_fetched = has_fetched || reply;
    slept = co_await env.clock.sleep_for(50ms);
  }
  scope.cancel();
  co_await scope.join();
}

void build(sim::Simulation& simulation) {
  bool& has_fetched = simulation.keep<bool>(false);
  simulation.add_node(simulation.add_host("n1"), "n1", &serve);
  simulation.add_node(simulation.add_host("app"), "app",
                      [&has_fetched](Env& env) { return fetch(env, has_fetched); });
  simulation.eventually("a reply arrives", 10s, [&has_fetched] { return has_fetched; });
  simulation.set_stop_timeout(150ms);
}

int main(int argc, char** argv) { return sim::run(argc, argv, &build); }
