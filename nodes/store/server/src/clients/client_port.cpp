#include "piccolo/node/store/client_port.hpp"

#include <functional>
#include <utility>

#include "clients/client.hpp"
#include "clients/discovery.hpp"
#include "clients/port.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/accept.hpp"

namespace piccolo::store {
namespace {

Task<void> serve_client(Port& port, Stream stream) {
  Fiber* const fiber = co_await this_fiber();
  Client client(port, std::move(stream), *fiber);
  co_await client.serve();
}

}  // namespace

Task<void> serve_clients(Env& env, Listener listener, Database& database, ClientOptions options) {
  Port port(env, database, std::move(options));
  Scope tasks(env.executor);
  tasks.spawn(port.sessions.subscriptions.watch(env.clock));
  tasks.spawn(announce_leaders(port.sessions, env.clock));
  tasks.spawn(port.stale.watch_backlog());
  std::function<Task<void>(Stream)> serve = [&port](Stream stream) {
    return serve_client(port, std::move(stream));
  };
  std::function<Duration()> pause = [&port] { return port.turns.accepted(); };
  // Each client makes room for itself, in the table that it belongs to.
  co_await accept_forever(env, std::move(listener), UINT32_MAX, port.strangers, std::move(serve),
                          std::move(pause));
  tasks.cancel();
  co_await tasks.join();
}

}  // namespace piccolo::store
