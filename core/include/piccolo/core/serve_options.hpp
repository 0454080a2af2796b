#pragma once

// `serve_connections` with TLS or other limits, and what a session can learn of a drain.
//
//   ServeOptions options;
//   options.wrap = secure.acceptor();
//   options.grace = 10s;
//   co_await serve_connections(env, local, &session, options);

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>

#include "piccolo/core/serve_connections.hpp"

namespace piccolo {

// A server's TLS, its limit on connections, and how long it drains.
struct ServeOptions {
  ServeOptions() = default;

  // Runs before each session, such as `Tls::acceptor()`. Its errors are logged.
  std::function<Task<Result<Stream>>(Stream)> wrap;
  // How long a drain may take. If it is set, the server drains after every cancellation. Otherwise
  // it drains only if the node is stopping, and for half a second.
  std::optional<Duration> grace;
  std::size_t connections_max = 1024;
  Duration handshake_timeout = std::chrono::seconds(10);  // for `wrap`
  // A stream that a session has closed is given up when the client has acknowledged nothing new for
  // `close_timeout`, or has acknowledged all and sent nothing for `linger`. TLS has its own times.
  Duration close_timeout = std::chrono::seconds(60);
  Duration linger = std::chrono::seconds(2);
};

Task<void> serve_connections(Env& env, Endpoint local, std::function<Task<void>(Stream)> serve,
                             ServeOptions options);
Task<void> serve_connections(Env& env, Listener listener, std::function<Task<void>(Stream)> serve,
                             ServeOptions options);

// These take the stream of a session, or one of `tls::Tls` on it.

// Whether its server drains, so that a reply can say `Connection: close`.
bool is_draining(const Stream& stream) noexcept;
// Waits until it does. From this call on, the server leaves it to the session to end when it is
// idle, so that it can say goodbye first. Fails with `operation_canceled`, also if the stream has
// been closed or is not that of a running session. The stream may be moved meanwhile.
Task<Result<void>> until_draining(const Stream& stream);

}  // namespace piccolo
