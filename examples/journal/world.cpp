// The simulated world: a primary, two backups, and a client that submits 200 texts.

#include "journal.hpp"
#include "piccolo/sim.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

struct Seen {
  std::map<std::uint64_t, std::uint64_t> on_primary, on_backup;  // the number of each id
  std::uint64_t confirmed = 0;
  bool has_duplicate = false, has_early_reply = false;
};

Task<void> client(Env& env, std::optional<tls::Identity> own, Seen& seen) {
  std::optional<tls::Tls> tls;
  rpc::Peer primary(env, {"n1", 7000}, own ? tls.emplace(env, *own).connector("n1") : nullptr);
  Scope scope(env.executor);
  scope.spawn(primary.run());
  for (Submit request{1, "text"}; request.id <= 200;) {
    const auto slept = co_await env.clock.sleep_for(env.random.between(0ms, 400ms));
    if (!slept) break;
    const auto number = co_await primary.insist(request, 6s);
    if (!number) continue;
    seen.has_early_reply |= seen.on_backup[request.id] != *number;
    seen.confirmed = request.id++;
  }
  scope.cancel();
  co_await scope.join();
}

void build(sim::Simulation& sim) {
  auto& seen = sim.keep<Seen>();
  const auto identity_of = [&sim](const std::string& host) {
    return sim.parameters().count("tls") ? std::optional(tls::simulated(sim, host)) : std::nullopt;
  };
  for (const std::string name : {"n1", "n2", "n3"}) {
    auto& own = sim.keep<Settings>(Settings{{{}, 7000}, {{}, 8080}, {}, identity_of(name)});
    if (name == "n1") own.backups = {{"n2", 7000}, {"n3", 7000}};
    own.stored = [&seen, &ids = name == "n1" ? seen.on_primary : seen.on_backup](auto at, auto id) {
      seen.has_duplicate |= ids.emplace(id, at).first->second != at;
    };
    sim.add_node(sim.add_host(name), name, [&own](Env& env) { return run_journal(env, own); });
  }
  sim.add_client("c", [&, own = identity_of("c")](Env& env) { return client(env, own, seen); });
  sim.never("a text is stored twice", [&] { return seen.has_duplicate; });
  sim.never("a text is confirmed before a backup has it", [&] { return seen.has_early_reply; });
  auto& before = sim.keep<std::uint64_t>();
  sim.at_heal([&] { before = std::min<std::uint64_t>(seen.confirmed, 199); });
  sim.eventually("texts are confirmed again", 120s, [&] { return seen.confirmed > before; });
  sim.progress([&] { return seen.confirmed; });
}

int main(int argc, char** argv) {
  const auto tls = sim::Parameter::count("tls", "1: with TLS", 0, 0, 1);
  sim::WorldDescription world{"journal", "a replicated journal", {tls}, build};
  world.storage = true;
  return sim::run(argc, argv, world);
}
