#include "piccolo/core/serve_connections.hpp"

#include <utility>

#include "piccolo/core/detail/accept_loop.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"

namespace piccolo {

Task<void> serve_connections(Env& env, Endpoint local, std::function<Task<void>(Stream)> serve,
                             std::size_t connections_max) {
  auto listener = co_await detail::listen_until_canceled(env, local);
  if (!listener) co_return;
  co_await serve_connections(env, std::move(*listener), std::move(serve), connections_max);
}

Task<void> serve_connections(Env& env, Listener listener, std::function<Task<void>(Stream)> serve,
                             std::size_t connections_max) {
  PICCOLO_ASSERT(listener.is_open(), "the listener of a server is closed");
  RareLine crowded(LogLevel::warn);
  Scope tasks(env.executor, env.failures);
  const detail::Accepted accepted = [&](Stream stream) {
    if (tasks.size() < connections_max) {
      tasks.spawn(serve(std::move(stream)));
    } else {
      const LogLevel level = crowded.count(env.clock.now());
      env.log.log(level, "{} connections are open: closing the one from [{}] (closed so far: {})",
                  tasks.size(), stream.remote_endpoint(), crowded.times());
    }
    return Duration::zero();
  };
  co_await detail::accept_until_canceled(env, listener, "Accepting", accepted);
  co_await tasks.join();
}

}  // namespace piccolo
