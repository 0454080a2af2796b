#pragma once

// Cases that are coroutines of Asio. Each runs on a plain `io_context`, which shows that it expects
// what Asio and Linux do, and on the bridge in both worlds.

#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include <boost/asio.hpp>

#include "support.hpp"

namespace piccolo::service_test {

using AsioCase = boost::asio::awaitable<void> (*)(boost::asio::io_context&);

inline void run_on_plain_asio(AsioCase body) {
  boost::asio::io_context io;
  bool has_ended = false;
  boost::asio::co_spawn(io, body(io), [&](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
    has_ended = true;
    io.stop();
  });
  io.run();
  CHECK(has_ended);
}

inline Task<void> run_on_bridge(Env& env, AsioCase body) {
  bridge::Context io(env);
  const Result<void> ended = co_await io.run(body(io));
  CHECK(outcome(ended) == "ok");
}

}  // namespace piccolo::service_test

#define PICCOLO_ASIO_CASE(function, name)                                           \
  static boost::asio::awaitable<void> function(boost::asio::io_context& io);        \
  TEST_CASE("asio: " name) { piccolo::service_test::run_on_plain_asio(function); }  \
  BOTH_WORLDS(name) { return piccolo::service_test::run_on_bridge(env, function); } \
  static boost::asio::awaitable<void> function([[maybe_unused]] boost::asio::io_context& io)
#define PICCOLO_ASIO_CASE_AT(number, name) PICCOLO_ASIO_CASE(PICCOLO_CONFORMANCE_NAME(number), name)
#define ASIO_CASE(name) PICCOLO_ASIO_CASE_AT(__COUNTER__, name)
