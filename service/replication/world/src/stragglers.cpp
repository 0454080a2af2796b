// A request can linger in the network, or in a paused member, and reach the log long after its
// client has moved on. Faults rarely delay one for that long, so this actor sends commands from the
// log again.

#include <optional>

#include "actors.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/rpc/peer.hpp"
#include "protocol.hpp"

namespace piccolo::replication::detail {
namespace {

// Returns nothing if the drawn entry has no command. Most draws are from the latest entries.
std::optional<Propose> draw_straggler(const Stage& stage, Draws& draws) {
  const sim::ConsensusLedger& ledger = stage.checks.ledger();
  const raft::Index last = ledger.commit_index();
  const raft::Entry& entry = ledger.committed(last - draws.below(draws.below(last) + 1)).entry;
  if (last == 0 || entry.kind != raft::Entry::Kind::command) return std::nullopt;
  const Entry decoded = rpc::Codec<Entry>::decode(*entry.data).value();
  if (decoded.commands.empty()) return std::nullopt;
  return Propose{std::string(stage.referee.subject(false).type.name), decoded.version,
                 decoded.commands[draws.below(decoded.commands.size())]};
}

}  // namespace

Task<void> send_stragglers(Env& env, const Stage* stage) {
  std::optional<tls::Tls> tls;
  if (const auto& identity = stage->group.client_options().identity) tls.emplace(env, *identity);
  Draws draws = env.random.stream("stragglers");
  const Duration longest_pause = stage->group.request_time() / 2;
  for (;;) {
    const Result<void> slept =
        co_await env.clock.sleep_for(draws.between(Duration(0), longest_pause));
    if (!slept || stage->sim.healed()) co_return;
    const std::optional<Propose> request = draw_straggler(*stage, draws);
    if (!request) continue;
    const HostPort leader = stage->group.client_addresses()[stage->checks.latest_leader()];
    rpc::Peer peer(env, leader, tls ? tls->connector(leader.host) : nullptr);
    Scope connection(env.executor);
    connection.spawn(peer.run());
    const Result<Answer> answer = co_await peer.call(*request, longest_pause);
    if (answer && answer->kind != Answer::Kind::try_again)
      env.probes.reached("old command sent again");
    connection.cancel();
    co_await connection.join();
  }
}

}  // namespace piccolo::replication::detail
