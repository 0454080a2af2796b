// The simulated world: three nodes that only know the first one, each with a client.

#include <set>

#include "gateway.hpp"
#include "piccolo/testing.hpp"
#include "web.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

struct Seen {
  // Empty if each client has heard each confirmed line.
  std::string missing() const {
    for (const auto& [node, lines] : heard) {
      for (const std::string& line : confirmed) {
        if (!lines.contains(line)) return fmt::format("the client of {} lacks `{}`", node, line);
      }
    }
    return {};
  }

  std::set<std::string> confirmed;
  std::map<std::string, std::set<std::string>> heard;  // by node
  int sent = 0;
  bool is_healed = false;
};

Visitor visitor_of(const std::string& node, Seen& seen) {
  Visitor visitor;
  visitor.next = [&seen] {
    if (seen.is_healed) return std::string();
    ++seen.sent;
    return fmt::format("t{} hello", seen.sent);
  };
  visitor.heard = [&seen, &heard = seen.heard[node]](const std::string& line) {
    std::set<std::string>& lines = line.starts_with("ok ") ? seen.confirmed : heard;
    lines.insert(line.substr(3));
  };
  return visitor;
}

Task<Result<Stream>> connect_to(Env& env, const std::string& node, std::optional<tls::Tls>& tls) {
  Result<Stream> stream = co_await env.network.connect(node, 8080);
  if (stream && tls) stream = co_await tls->connect(std::move(*stream), node);
  co_return std::move(stream);
}

Task<void> client(Env& env, std::string node, std::optional<tls::Identity> identity, Seen& seen) {
  std::optional<tls::Tls> tls;
  if (identity) tls.emplace(env, *identity);
  const Visitor visitor = visitor_of(node, seen);
  for (;;) {
    Result<Stream> stream = co_await with_timeout(env.clock, 8s, connect_to(env, node, tls));
    if (stream) co_await visit_web(env, std::move(*stream), visitor);
    const Result<void> slept = co_await env.clock.sleep_for(300ms);
    if (!slept) co_return;
  }
}

void build(sim::Simulation& sim) {
  auto& seen = sim.keep<Seen>();
  const bool uses_tls = sim.parameters().count("tls") == 1;
  std::vector<ProcessId> nodes;
  for (const std::string name : {"n1", "n2", "n3"}) {
    Settings settings;
    settings.peers = PeerOptions(7000, {{"n1", 7000}});
    settings.own_host = name;
    settings.web = Endpoint(Address(), 8080);
    settings.bug = static_cast<Bug>(sim.parameters().count("bug"));
    if (uses_tls) settings.read_identity = [own = tls::simulated(sim, name)] { return own; };
    const Program program = [settings](Env& env) { return run_gateway(env, settings); };
    nodes.push_back(sim.add_node(sim.add_host(name), name, program));
  }
  std::optional<tls::Identity> identity;
  if (uses_tls) identity = tls::simulated(sim, "client");
  for (const std::string node : {"n1", "n2", "n3"})
    sim.add_client("c" + node,
                   [&seen, node, identity](Env& env) { return client(env, node, identity, seen); });
  if (uses_tls) {
    for (const ProcessId node : nodes) sim.add_reloads(node);
  }

  sim.at_heal([&] { seen.is_healed = true; });
  sim.eventually(
      "everyone hears all", 120s, [&] { return seen.missing().empty(); },
      [&] { return seen.missing(); });
  sim.peers_meet_again(120s);
  sim.progress([&] { return seen.confirmed.size(); });
}

}  // namespace

int main(int argc, char** argv) {
  const auto tls = sim::Parameter::count("tls", "1: with TLS, and reloads", 0, 0, 1);
  const auto bug = sim::Parameter::count("bug", "1 or 2: a planted bug", 0, 0, 2);
  sim::WorldDescription world{"gateway", "a publish/subscribe gateway", {tls, bug}, build};
  world.storage = true;
  return sim::run(argc, argv, world);
}
