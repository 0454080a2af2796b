#include "piccolo/node/node.hpp"

#include <functional>
#include <utility>

#include "piccolo/core/detail/peer_dialer.hpp"
#include "piccolo/core/detail/peer_list.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/accept.hpp"
#include "piccolo/node/parts.hpp"

namespace piccolo {
namespace {

Task<void> accept_all(Env& env, Listener listener, NodeState& node) {
  return accept_forever(
      env, std::move(listener), node.config.limits.connections_max, node.connections,
      [&env, &node](Stream stream) { return node.parts.echo(env, std::move(stream), node); });
}

}  // namespace

Task<Result<void>> run_node_with(Env& env, NodeConfig config, NodeParts parts,
                                 std::function<void(const Endpoint&)> bound) {
  NodeState node(std::move(config), parts);
  const auto at = co_await detail::resolve_bind_host(env, node.config.discovery);
  if (!at) co_return failure(at.error());
  auto listener = detail::bind_first_free(env, *at);
  if (!listener) co_return failure(listener.error());
  const Endpoint got = listener->local_endpoint();
  node.config.discovery.bind_port = got.port;
  node.self.listening_on(got);
  if (bound) bound(got);
  detail::PeerList peers(env, node.config.discovery.hosts, node.config.groups, node.config.timing,
                         node.config.lookup_interval, node.peers.families());
  Scope halves(env.executor);
  halves.spawn(accept_all(env, std::move(*listener), node));
  halves.spawn(
      peers.run(got.address, [&env, &node](const HostPort& host, const std::string& /*name*/) {
        return node.parts.discover(env, host, node);
      }));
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
