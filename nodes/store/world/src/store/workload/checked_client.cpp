#include "store/workload/checked_client.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "piccolo/core/scope.hpp"
#include "store/locks.hpp"
#include "store/workload/checked_session.hpp"
#include "store/workload/key_scan.hpp"
#include "store/workload/subscriber.hpp"

namespace piccolo::sim {
namespace {

enum class Wish : std::uint8_t { mixture, reads, lock, scan, last };

class CheckedClient {
 public:
  CheckedClient(Env& env, StoreClients& clients, StoreWorkload& workload, const std::string& name)
      : clock_(env.clock),
        clients_(clients),
        workload_(workload),
        draws_(env.random.stream("wishes")),
        session_(env, clients, workload, name),
        lock_(clients.lock, name),
        scan_(workload) {}

  Wish draw_wish(bool only_reads) {
    if (only_reads)
      return workload_.features.scans && draws_.chance(1, 2) ? Wish::scan : Wish::reads;
    return clients_.lock.lease > Duration(0) && draws_.chance(1, 2) ? Wish::lock : Wish::mixture;
  }

  // Returns whether it was served.
  Task<bool> talk(std::size_t node, Wish wish, Duration timeout) {
    const bool is_connected = co_await session_.connect(node, timeout);
    if (!is_connected) co_return false;
    Pipeline pipeline = session_.pipeline();
    if (wish == Wish::mixture) pipeline.add_mixture();
    if (wish == Wish::reads) pipeline.add_reads();
    if (wish == Wish::lock) pipeline.add_command(lock_.next_request(draws_, clock_.now()));
    if (wish == Wish::scan) pipeline.add_command(scan_.next_request(draws_));
    if (wish == Wish::last) {
      pipeline.add_set(8);
      pipeline.add_reads_of_all_keys();
    }
    const PipelineOutcome outcome = co_await session_.exchange(&pipeline, timeout);
    if (outcome.is_served() && outcome.answered > 0) {
      if (wish == Wish::lock) report("locks", lock_.take(outcome.last_reply, clock_.now()));
      if (wish == Wish::scan) report("scans", scan_.take(outcome.last_reply));
    }
    // With an old member that stays down, the store can stay above its quota at data version 1.
    if (wish == Wish::last) co_return outcome.is_complete&& outcome.failed == outcome.over_quota;
    co_return outcome.is_served();
  }

 private:
  void report(const char* invariant, const std::string& complaint) const {
    if (!complaint.empty()) clients_.violated(invariant, complaint);
  }

  const Clock& clock_;
  StoreClients& clients_;
  StoreWorkload& workload_;
  Draws draws_;
  CheckedSession session_;
  LockUser lock_;
  KeyScan scan_;
};

// Bursts let the commands of several clients meet in one entry.
Duration draw_thinking_time(Draws& draws) {
  using std::chrono::milliseconds;
  const Duration most = milliseconds(draws.chance(1, 3) ? 2 : 120);
  return draws.between(Duration(0), most);
}

Task<void> send_commands(Env& env, StoreClients* clients, StoreWorkload* workload,
                         std::size_t number) {
  CheckedClient client(env, *clients, *workload, fmt::format("c{}", number + 1));
  Draws draws = env.random.stream("client");
  const std::size_t nodes = clients->service.nodes.size();
  const Duration request_timeout = clients->service.request_timeout;

  std::size_t node = number % nodes;
  while (!clients->faults_have_ended()) {
    // Some wait for the verdict of their node, while the others go on writing elsewhere.
    const Duration timeout =
        number % 3 == 0 ? 2 * request_timeout : request_timeout / (draws.chance(1, 2) ? 2 : 8);
    const Wish wish = client.draw_wish(number == 1);
    const bool is_served = co_await client.talk(node, wish, timeout);
    // It stays with a leader that others have replaced, until that one fails a request.
    if (!is_served || draws.chance(1, 16))
      node = draws.chance(1, 3) ? workload->replicas.latest_leader() : draws.below(nodes);
    const auto slept = co_await env.clock.sleep_for(draw_thinking_time(draws));
    if (!slept) co_return;
  }
  // In turn, because some nodes may stay faulty. Large replies need more time.
  for (Duration longer = request_timeout;;
       node = (node + 1) % nodes, longer += request_timeout / 8) {
    const bool is_served = co_await client.talk(node, Wish::last, longer);
    if (is_served) break;
    const auto slept = co_await env.clock.sleep_for(draw_thinking_time(draws));
    if (!slept) co_return;
  }
  clients->finished[number] = true;
}

}  // namespace

Task<void> run_checked_client(Env& env, StoreClients* clients, StoreWorkload* workload,
                              std::size_t number) {
  StoreSubscriber subscriber(env, *clients, *workload);
  Scope listening(env.executor);
  if (workload->features.subscribers && number < 2) listening.spawn(subscriber.run());
  co_await send_commands(env, clients, workload, number);
  listening.cancel();
  co_await listening.join();
}

}  // namespace piccolo::sim
