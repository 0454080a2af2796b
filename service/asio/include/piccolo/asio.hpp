#pragma once

// The bridge, which runs code written for Boost.Asio inside a node, and all of
// <piccolo/piccolo.hpp>. Link piccolo::asio.
//
// * Running Asio code: `bridge::run`, `bridge::Context` and `bridge::make_server`.
// * A server whose sessions are Asio coroutines: `bridge::serve`, with `ServeOptions`.
//
// This is a main header, so it may gain names in later releases.

#include <chrono>
#include <memory>

#include "piccolo/asio/bridge.hpp"
#include "piccolo/asio/serve_options.hpp"
#include "piccolo/piccolo.hpp"

namespace piccolo::bridge {

// Creates a server whose constructor opens a port. While the port is taken or descriptors are
// short, the constructor throws, and this tries again every 100 ms, as a supervisor would. It
// rethrows other exceptions, and returns null if the task is canceled.
template <class Server, class... Arguments>
Task<std::unique_ptr<Server>> make_server(Env& env, Arguments&&... arguments) {
  for (Result<void> slept; slept;) {
    try {
      co_return std::make_unique<Server>(arguments...);
    } catch (const boost::system::system_error& error) {
      if (error.code() != boost::asio::error::address_in_use &&
          error.code() != boost::asio::error::no_descriptors)
        throw;
      env.log.warn("Cannot start the server: {}; trying again", error.code().message());
    }
    slept = co_await env.clock.sleep_for(std::chrono::milliseconds(100));
  }
  co_return std::unique_ptr<Server>();
}

}  // namespace piccolo::bridge
