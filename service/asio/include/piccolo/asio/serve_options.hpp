#pragma once

// `bridge::serve` with TLS or other limits, and how its sessions learn of a drain.

#include <utility>

#include "piccolo/asio/bridge.hpp"
#include "piccolo/core/serve_options.hpp"

namespace piccolo::bridge {

template <class Where>
Task<void> serve(Env& env, Where where, Session session, ServeOptions options) {
  return detail::serve_sessions(env, std::move(where), std::move(session), std::move(options));
}

// `void(error_code)`: `until_draining` for the socket of a session.
template <class Token>
auto async_wait_for_drain(Socket& socket, Token&& token) {
  return bridge::async_run(socket.get_executor(), until_draining(socket.stream()),
                           std::forward<Token>(token));
}

}  // namespace piccolo::bridge
