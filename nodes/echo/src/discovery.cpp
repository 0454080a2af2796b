#include <algorithm>
#include <exception>
#include <new>
#include <utility>
#include <vector>

#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/node/backoff.hpp"
#include "piccolo/node/parts.hpp"

namespace piccolo {
namespace {

enum class Attempt {
  failed,     // no address was reachable
  connected,  // a stream was established and has ended
  is_self,    // the host is this node
  claimed,    // another task of this node is connected to this peer
};

// A peer with the same configuration closes a connection after its idle timeout. Its clock may be
// faster than ours.
bool is_idle_close(const PeerEnd& end, Duration lasted, const TimingConfig& timing) {
  return end == Errc::end_of_stream && lasted >= timing.idle_timeout - timing.idle_timeout / 8;
}

// Starts a task that uses the stream, and waits until that task reports its end.
Task<void> run_peer(Env& env, Stream stream, NodeState& node) {
  const Endpoint peer = stream.remote_endpoint();
  const TimePoint start = env.clock.now();
  Mailbox<PeerEnd> mailbox(1);
  Scope scope(env.executor);
  scope.spawn(node.parts.talk(env, std::move(stream), node, mailbox));
  const auto end = co_await mailbox.receive();
  if (end && *end) env.log.debug("Remote connection failed, sleep and try to reconnect...");
  if (end) {
    const bool was_idle = is_idle_close(*end, env.clock.now() - start, node.config.timing);
    node.peer_log.ended(env.log, peer, *end, was_idle);
  }
  co_await scope.join();
}

// Fails if no stream was established.
Task<Result<void>> connect_and_talk(Env& env, Endpoint target, NodeState& node) {
  env.log.debug("Connecting to external node [{}]...", target);
  auto stream = co_await with_timeout(env.clock, node.config.timing.connect_timeout,
                                      env.network.connect(target));
  if (!stream) {
    env.log.debug("Connecting to [{}] failed: {}", target, in_words(stream.error()));
    co_return failure(stream.error());
  }
  co_await run_peer(env, std::move(*stream), node);
  co_return Result<void>();
}

// If one of the addresses is our own, the host is this node, and its other addresses lead here,
// too.
bool any_is_self(Env& env, const NodeState& node, const std::vector<Endpoint>& targets) {
  std::vector<Address> local;
  if (node.self.needs_addresses()) local = env.network.local_addresses().value_or(local);
  return std::any_of(targets.begin(), targets.end(),
                     [&](const Endpoint& target) { return node.self.is_self(target, local); });
}

// Tries the addresses of the host in turn until one answers.
Task<Attempt> try_host(Env& env, HostPort host, NodeState& node) {
  auto targets = co_await with_timeout(env.clock, node.config.timing.connect_timeout,
                                       env.network.resolve(host.host, host.port));
  if (!targets) {
    env.log.debug("Resolving [{}] failed: {}", host, in_words(targets.error()));
    node.peer_log.lookup_failed(env.log, host, targets.error());
    co_return Attempt::failed;
  }
  if (any_is_self(env, node, *targets)) co_return Attempt::is_self;
  const PeerTable::Claim claim = node.peers.claim(*targets);
  if (!claim) co_return Attempt::claimed;
  node.peer_log.resolved(env.log, host, *targets);
  std::error_code error;
  for (const Endpoint& target : *targets) {
    const auto connected = co_await connect_and_talk(env, target, node);
    if (connected) co_return Attempt::connected;
    if (!error) error = connected.error();
  }
  node.peer_log.connect_failed(env.log, host, error);
  co_return Attempt::failed;
}

}  // namespace

Task<void> discover_peer(Env& env, HostPort host, NodeState& node) {
  Backoff backoff(node.config.timing,
                  env.random.stream("node.backoff", site_hash(host.to_string())));
  const bool literal = Address::parse(host.host).has_value();
  bool was_self = false;
  bool was_claimed = false;
  for (;;) {
    Attempt result = Attempt::failed;
    try {
      result = co_await try_host(env, host, node);
    } catch (...) {
      handle_failure(env.failures, std::current_exception());
    }
    if (result == Attempt::is_self && !was_self) {
      env.log.info("Not connecting to [{}]: that is this node", host);
    }
    if (result != Attempt::failed) was_self = result == Attempt::is_self;
    // Only once, because two entries of one peer take turns.
    if (result == Attempt::claimed && !std::exchange(was_claimed, true)) {
      env.log.info("Not connecting to [{}]: it is connected under another name", host);
    }
    // A name may lead to another host later; an address always leads to the same one.
    if (result == Attempt::is_self && literal) co_return;
    if (result == Attempt::connected) backoff.reset();
    try {
      const auto slept = co_await env.clock.sleep_for(backoff.next());
      if (!slept) co_return;
      continue;
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): no memory for the timer
    }
    // At least let the other tasks run.
    const auto yielded = co_await yield();
    if (!yielded) co_return;
  }
}

}  // namespace piccolo
