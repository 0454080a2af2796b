#include "piccolo/node/accept.hpp"

#include <utility>

#include "piccolo/core/detail/accept_loop.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"

namespace piccolo {
namespace {

// Closes an open connection for the new one. If none can be closed, returns false, and the new one
// is closed.
bool make_room(Env& env, std::size_t open, const Endpoint& peer, ConnectionTable& connections,
               RareLine& crowded) {
  const LogLevel level = crowded.count(env.clock.now());
  const std::uint64_t times = crowded.times();
  const auto from = connections.make_room();
  if (from) {
    env.log.log(level,
                "{} connections are open: closing the one from [{}] that was idle for longest "
                "(closed so far: {})",
                open, *from, times);
  } else {
    env.log.log(level, "{} connections are open: closing the one from [{}] (closed so far: {})",
                open, peer, times);
  }
  return from.has_value();
}

}  // namespace

Task<void> accept_forever(Env& env, Listener listener, std::uint32_t connections_max,
                          ConnectionTable& connections, std::function<Task<void>(Stream)> serve,
                          std::function<Duration()> pause) {
  RareLine crowded(LogLevel::warn);
  Scope tasks(env.executor, env.failures);
  std::function<Duration(Stream)> accepted = [&](Stream stream) {
    const Endpoint peer = stream.remote_endpoint();
    env.log.debug("Accepting connection from [{}]", peer);
    const std::size_t open = tasks.size() - connections.leaving();
    if (open >= connections_max && !make_room(env, open, peer, connections, crowded))
      return Duration::zero();
    tasks.spawn(serve(std::move(stream)));
    return pause ? pause() : Duration::zero();
  };
  co_await piccolo::detail::accept_until_canceled(env, listener, "Accepting", accepted);
  co_await tasks.join();
}

}  // namespace piccolo
