#pragma once

// Runs code for Boost.Asio, such as Beast and Boost.Redis, on an `Env`, and so both simulated and
// for real: docs/guide/asio.md. It is the library piccolo::asio, and is compiled against your
// Boost, from 1.81 to 1.93.
//
//   bridge::Context io(env);   // an `io_context`
//   Server server(io, 8080);   // ordinary Asio code
//   co_await io.run();
//
// It changes Asio's sockets, timers, resolvers and signal sets, so it must come before Asio in
// every file that uses them on a `Context`. The CMake target sees to that.

// clang-format off
#include "piccolo/asio/detail/boost.hpp"
#include "piccolo/asio/detail/steady_timer.hpp"
#include "piccolo/asio/detail/websocket.hpp"
// clang-format on

#include <cstddef>
#include <functional>
#include <utility>

#include "piccolo/asio/context.hpp"
#include "piccolo/asio/socket.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/serve_connections.hpp"

namespace piccolo::bridge {

using Session = std::function<boost::asio::awaitable<void>(Socket)>;

namespace detail {

struct Sessions {
  Task<void> serve(Stream stream) {
    const Endpoint from = stream.remote_endpoint();
    Socket socket(context.get_executor(), std::move(stream));
    const Result<void> ended = co_await context.run(session(std::move(socket)));
    if (ended) co_return;
    const LogLevel level =
        is_usual_end(ended.error()) ? LogLevel::debug : line.count(env.clock.now());
    env.log.log(level, "Closed the connection from [{}]: {}", from, in_words(ended.error()));
  }

  // For the handlers that sessions leave behind.
  Task<void> call_handlers() {
    const Fiber* const fiber = co_await this_fiber();
    while (!fiber->cancel_requested()) {
      try {
        co_await context.run();
        context.restart();  // a session may have stopped it
      } catch (...) {
        handle_failure(env.failures, std::current_exception());
      }
    }
  }

  Env& env;
  const Session& session;
  Context context{env};
  RareLine line{LogLevel::warn};
};

// `options` is the last argument of `serve_connections`.
template <class Where, class Options>
Task<void> serve_sessions(Env& env, Where where, Session session, Options options) {
  Sessions sessions{env, session};
  std::function<Task<void>(Stream)> each = [&sessions](Stream stream) {
    return sessions.serve(std::move(stream));
  };
  Scope scope(env.executor);
  scope.spawn(sessions.call_handlers());
  Task<void> server = serve_connections(env, std::move(where), std::move(each), std::move(options));
  co_await std::move(server);
  co_await scope.join();
}

}  // namespace detail

// Listens on a port, and runs an Asio coroutine for each connection.
// `serve_connections` for a coroutine of Asio. `where` is an `Endpoint` or a `Listener`. If the
// session of a connection throws a `system_error`, that is logged. It needs a timeout for silent
// peers, such as `Socket::expires_after`. For TLS or another grace, see serve_options.hpp.
template <class Where>
Task<void> serve(Env& env, Where where, Session session, std::size_t connections_max = 1024) {
  return detail::serve_sessions(env, std::move(where), std::move(session), connections_max);
}

}  // namespace piccolo::bridge
