// The simulated world: a primary, two backups, and a client that submits texts.

#include "journal.hpp"
#include "piccolo/rpc.hpp"
#include "piccolo/testing.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

struct Seen {
  void stored(bool is_primary, std::uint64_t number, std::uint64_t id) {
    auto& numbers = is_primary ? on_primary : on_backup;
    if (numbers.contains(id) && numbers[id] != number) has_duplicate = true;
    numbers[id] = number;
  }

  std::map<std::uint64_t, std::uint64_t> on_primary;  // the number of each id
  std::map<std::uint64_t, std::uint64_t> on_backup;
  std::uint64_t confirmed = 0;
  std::uint64_t confirmed_at_heal = 0;
  bool has_duplicate = false;
  bool has_early_reply = false;
};

Task<void> client(Env& env, std::optional<tls::Identity> identity, Seen& seen) {
  std::optional<tls::Tls> tls;
  if (identity) tls.emplace(env, *identity);
  rpc::Client primary(env, HostPort("n1", 7000), tls ? tls->connector("n1") : nullptr);
  Scope scope(env.executor);
  scope.spawn(primary.run());
  for (;;) {
    const Result<void> slept = co_await env.clock.sleep_for(env.random.between(0ms, 400ms));
    if (!slept) break;
    const Submit request{seen.confirmed + 1, "text"};
    const Result<std::uint64_t> number = co_await primary.call_with_retries(request, 6s);
    if (!number) continue;
    if (seen.on_backup[request.id] != *number) seen.has_early_reply = true;
    seen.confirmed = request.id;
  }
  co_await scope.join();
}

void build(sim::Simulation& sim) {
  auto& seen = sim.keep<Seen>();
  const bool uses_tls = sim.parameters().count("tls") == 1;
  for (const std::string name : {"n1", "n2", "n3"}) {
    Settings settings;
    settings.is_primary = name == "n1";
    settings.peers = PeerOptions(7000, {{"n1", 7000}, {"n2", 7000}, {"n3", 7000}});
    if (uses_tls) settings.read_identity = [own = tls::simulated(sim, name)] { return own; };
    settings.stored = std::bind_front(&Seen::stored, &seen, settings.is_primary);
    sim.add_node(sim.add_host(name), name,
                 [settings](Env& env) { return run_journal(env, settings); });
  }
  std::optional<tls::Identity> identity;
  if (uses_tls) identity = tls::simulated(sim, "c");
  sim.add_client("c", [&seen, identity](Env& env) { return client(env, identity, seen); });

  sim.never("a text is stored twice", [&] { return seen.has_duplicate; });
  sim.never("a text is confirmed before a backup has it", [&] { return seen.has_early_reply; });
  sim.at_heal([&] { seen.confirmed_at_heal = seen.confirmed; });
  sim.eventually("texts are confirmed again", 120s,
                 [&] { return seen.confirmed > seen.confirmed_at_heal; });
  sim.peers_meet_again(120s);
  sim.progress([&] { return seen.confirmed; });
}

}  // namespace

int main(int argc, char** argv) {
  const auto tls = sim::Parameter::count("tls", "1: with TLS", 0, 0, 1);
  sim::WorldDescription world{"journal", "a replicated journal", {tls}, build};
  world.storage = true;
  return sim::run(argc, argv, world);
}
