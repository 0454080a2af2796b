#include "piccolo/node/node.hpp"

#include <functional>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/accept.hpp"
#include "piccolo/node/parts.hpp"

namespace piccolo {
namespace {

Task<Result<Endpoint>> first_endpoint(Env& env, const DiscoveryConfig& config) {
  auto found = co_await env.network.resolve(config.bind_host, config.bind_port);
  if (!found) {
    env.log.error("Cannot resolve bind_host [{}]: {}", config.bind_host, in_words(found.error()));
    co_return failure(found.error());
  }
  co_return found->front();
}

// Tries the port, and then the next higher ones while they are in use.
Result<Listener> bind_first_free(Env& env, Endpoint at) {
  for (;;) {
    env.log.info("Binding {}...", at);
    auto listener = env.network.listen(at);
    if (listener) {
      env.log.info("Server bound on {}", listener->local_endpoint());
      return listener;
    }
    if (listener.error() != std::errc::address_in_use || at.port == 0 || at.port == 65535) {
      env.log.error("Cannot bind {}: {}", at, in_words(listener.error()));
      return listener;
    }
    env.log.warn("Port [{}] taken, trying higher", at.port);
    ++at.port;
  }
}

Task<void> accept_all(Env& env, Listener listener, NodeState& node) {
  return accept_forever(
      env, std::move(listener), node.config.limits.connections_max, node.connections,
      [&env, &node](Stream stream) { return node.parts.echo(env, std::move(stream), node); });
}

Task<void> discover_all(Env& env, NodeState& node) {
  Scope peers(env.executor, env.failures);
  for (const HostPort& host : node.config.discovery.hosts) {
    peers.spawn(node.parts.discover(env, host, node));
  }
  co_await peers.join();
}

}  // namespace

Task<Result<void>> run_node_with(Env& env, NodeConfig config, NodeParts parts,
                                 std::function<void(const Endpoint&)> bound) {
  NodeState node(std::move(config), parts);
  const auto at = co_await first_endpoint(env, node.config.discovery);
  if (!at) co_return failure(at.error());
  auto listener = bind_first_free(env, *at);
  if (!listener) co_return failure(listener.error());
  const Endpoint got = listener->local_endpoint();
  node.config.discovery.bind_port = got.port;
  node.self.listening_on(got);
  if (bound) bound(got);
  Scope halves(env.executor);
  halves.spawn(accept_all(env, std::move(*listener), node));
  halves.spawn(discover_all(env, node));
  co_await halves.join();
  co_return Result<void>();
}

Task<Result<void>> run_node(Env& env, NodeConfig config,
                            std::function<void(const Endpoint&)> bound) {
  co_return co_await run_node_with(env, std::move(config), NodeParts(), std::move(bound));
}

Task<Result<void>> run_node(Env& env, NodeConfig config) {
  co_return co_await run_node_with(env, std::move(config), NodeParts(), nullptr);
}

Task<void> serve(Env& env, Listener listener, NodeConfig config) {
  NodeState node(std::move(config), NodeParts());
  co_await accept_all(env, std::move(listener), node);
}

}  // namespace piccolo
