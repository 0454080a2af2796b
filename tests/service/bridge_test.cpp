// Ordinary code of Asio and Beast on the bridge.

#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/websocket.hpp>

#include "asio_cases.hpp"
#include "captures.hpp"
#include "piccolo/asio/serve_options.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"

namespace asio = boost::asio;
using namespace piccolo;  // which must not make `asio` ambiguous
using namespace piccolo::service_test;
namespace websocket = boost::beast::websocket;
using asio::use_awaitable;
using boost::system::error_code;

// tests/web has HTTPS and WebSockets over such streams.
ASIO_CASE("Asio's TLS stream shakes hands, carries data, and notices a truncation") {
  using namespace asio::experimental::awaitable_operators;
  using Secure = asio::ssl::stream<asio::ip::tcp::socket>;
  const tls::Identity identity = Authority().member("127.0.0.1");
  asio::ssl::context ssl(asio::ssl::context::tls);
  ssl.use_certificate_chain(asio::buffer(identity.certificate));
  ssl.use_private_key(asio::buffer(identity.key), asio::ssl::context::pem);
  asio::ip::tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  Secure client(io, ssl);
  Secure server(io, ssl);
  co_await client.next_layer().async_connect(acceptor.local_endpoint(), use_awaitable);
  co_await acceptor.async_accept(server.next_layer(), use_awaitable);
  auto handshakes = client.async_handshake(Secure::client, use_awaitable) &&
                    server.async_handshake(Secure::server, use_awaitable);
  co_await std::move(handshakes);
  co_await client.async_write_some(asio::buffer("hello", 5), use_awaitable);
  std::string text(5, ' ');
  co_await server.async_read_some(asio::buffer(text), use_awaitable);
  CHECK(text == "hello");
  client.next_layer().shutdown(asio::socket_base::shutdown_send);
  error_code error;
  co_await server.async_read_some(asio::buffer(text), asio::redirect_error(use_awaitable, error));
  CHECK(error == asio::ssl::error::stream_truncated);
}

asio::awaitable<std::string> use_timers() {
  using namespace asio::experimental::awaitable_operators;
  const auto executor = co_await asio::this_coro::executor;
  std::string log;
  const auto note = [&log](const char* name) {
    return [&log, name](error_code error) {
      log += std::string(name) + (error == asio::error::operation_aborted ? "-" : "+");
    };
  };
  asio::steady_timer timer(asio::make_strand(executor), 1h);
  timer.async_wait(note("a"));
  timer.async_wait(note("b"));
  log += std::to_string(timer.cancel_one());
  asio::steady_timer moved = std::move(timer);
  log += std::to_string(moved.expires_at(asio::steady_timer::clock_type::now() + 1ms));
  asio::steady_timer never(executor, asio::steady_timer::time_point::max());
  const auto first = co_await (never.async_wait(use_awaitable) || moved.async_wait(use_awaitable));
  co_return log + std::to_string(first.index());
}

ASIO_CASE("the waits of a timer are canceled in order, also after a move") {
  const std::string log = co_await use_timers();
  CHECK(log == "11a-b-1");
}

asio::awaitable<void> read_byte(bridge::Socket& socket) {
  char byte = 0;
  co_await asio::async_read(socket, asio::buffer(&byte, 1), use_awaitable);
}

BOTH_WORLDS("a read ends by a timeout, a deadline, or the end of the stream") {
  conformance::Pair pair = co_await conformance::connected_pair(env);
  bridge::Context context(env);
  bridge::Socket socket(context.get_executor(), std::move(pair.server));
  Result<void> got = co_await with_timeout(env.clock, 1ms, context.run(read_byte(socket)));
  CHECK(outcome(got) == "timed_out");
  socket.expires_after(1ms);
  got = co_await context.run(read_byte(socket));
  CHECK(outcome(got) == "timed_out");
  socket.expires_never();
  co_await pair.client.write_text("x");
  pair.client.close();
  got = co_await context.run(read_byte(socket));
  CHECK(outcome(got) == "ok");
  got = co_await context.run(read_byte(socket));
  CHECK(outcome(got) == "end_of_stream");
}

BOTH_WORLDS("callbacks accept, cancel and call tasks, and their exception reaches run") {
  bridge::Context context(env);
  const asio::any_io_executor executor = context.get_executor();
  bridge::Acceptor acceptor(executor, conformance::loopback(0));
  const Stream client = co_await conformance::connect_or_throw(env, acceptor.local_endpoint());
  std::optional<bridge::Socket> kept;
  std::string log;
  char byte = 0;
  const auto aborted = [&log](error_code error, std::size_t) {
    log += error == asio::error::operation_aborted ? "-" : "+";
  };
  acceptor.async_accept([&](error_code, bridge::Socket socket) {
    kept.emplace(std::move(socket)).async_read_some(asio::buffer(&byte, 1), aborted);
    bridge::async_run(executor, env.clock.sleep_for(1ms), [&](error_code) {
      kept->cancel();
      kept->async_read_some(asio::buffer(&byte, 1), aborted);
      kept.reset();
      asio::post(executor, [] { throw std::runtime_error("thrown"); });
    });
  });
  try {
    co_await context.run();
  } catch (const std::runtime_error& error) {
    log += error.what();
  }
  CHECK(log == "--thrown");
}

asio::awaitable<void> wait_for_an_hour(std::shared_ptr<int> /*held*/) {
  const auto executor = co_await asio::this_coro::executor;
  auto timer = use_awaitable.as_default_on(asio::steady_timer(executor, 1h));
  co_await timer.async_wait();
}

Task<void> run_holding(bridge::Context* context, std::shared_ptr<int> held) {
  co_await context->run(wait_for_an_hour(std::move(held)));
}

BOTH_WORLDS("a coroutine ends with its task, however that ends") {
  bridge::Context context(env);
  const auto held = std::make_shared<int>();
  const TimePoint begin = env.clock.now();
  const auto late = co_await with_timeout(env.clock, 5ms, run_holding(&context, held));
  CHECK(outcome(late) == "timed_out");
  CHECK(env.clock.now() - begin < 1min);
  for (const bool is_destroyed : {true, false}) {
    try {
      Scope scope(env.executor);
      scope.spawn(run_holding(&context, held));
      co_await env.clock.sleep_for(1ms);
      if (is_destroyed) throw std::runtime_error("unwinds");
      asio::post(context.get_executor(), [] { throw std::runtime_error("of another handler"); });
      co_await scope.join();
      FAIL("no exception");
    } catch (const std::runtime_error&) {
      CHECK(held.use_count() == 1);
    }
  }
}

BOTH_WORLDS("closing a socket at once aborts its connect") {
  const Listener listener = any_port(env);
  bridge::Context context(env);
  bridge::Socket socket(context.get_executor());
  Flag ended;
  socket.async_connect("127.0.0.1", listener.local_endpoint().port, [&ended](error_code error) {
    CHECK(error == asio::error::operation_aborted);
    ended.set();
  });
  socket.close();
  co_await race(env.executor, context.run(), ended.wait());
  CHECK(!socket.is_open());
}

asio::awaitable<void> hold_session(bridge::Socket socket, std::shared_ptr<const void> /*use*/) {
  char byte = 0;
  co_await socket.async_read_some(asio::buffer(&byte, 1), use_awaitable);
}

BOTH_WORLDS("the function of a session outlives its coroutines") {
  for (const bool cancels : {false, true}) {
    Captures all;
    {
      Listener listener = any_port(env);
      const Stream client = co_await conformance::connect_or_throw(env, listener.local_endpoint());
      Scope scope(env.executor);
      scope.spawn(
          bridge::serve(env, std::move(listener), [kept = Capture(all)](bridge::Socket each) {
            return hold_session(std::move(each), kept.use());
          }));
      co_await all.is_in_use.wait();
      if (cancels) co_await cancel_and_join(scope);
    }
    CHECK((all.uses == 1 && all.alive.empty()));
  }
}

using Web = websocket::stream<bridge::Socket>;

asio::awaitable<void> echo_messages(Web& web) {
  error_code error;
  for (boost::beast::flat_buffer buffer; !error; buffer.clear()) {
    co_await web.async_read(buffer, asio::redirect_error(use_awaitable, error));
    if (!error) co_await web.async_write(buffer.data(), use_awaitable);
  }
}

asio::awaitable<void> say_goodbye(Web& web) {
  co_await bridge::async_wait_for_drain(web.next_layer(), use_awaitable);
  co_await web.async_close(websocket::close_code::going_away, use_awaitable);
}

asio::awaitable<void> web_session(bridge::Socket socket) {
  using namespace asio::experimental::awaitable_operators;
  Web web(std::move(socket));
  co_await web.async_accept(use_awaitable);
  co_await (echo_messages(web) || say_goodbye(web));
}

asio::awaitable<int> close_code_after_stop(Stream stream, Scope& server) {
  const auto executor = co_await asio::this_coro::executor;
  Web web(executor, std::move(stream));
  co_await web.async_handshake("a", "/", use_awaitable);
  server.cancel();
  co_await echo_messages(web);
  co_return web.reason().code;
}

BOTH_WORLDS("a WebSocket on TLS says goodbye when its server drains") {
  tls::Tls tls(env, Authority().member("a"), tls::Clients::anyone);
  Listener listener = any_port(env);
  Result<Stream> stream = co_await env.network.connect(listener.local_endpoint());
  Scope scope(env.executor);
  scope.spawn(
      bridge::serve(env, std::move(listener), &web_session, serving_with(1h, tls.acceptor())));
  stream = co_await tls.connect(std::move(*stream), "a");
  const Result<int> code =
      co_await bridge::run(env, close_code_after_stop(std::move(*stream), scope));
  CHECK(code == 1001);
  co_await scope.join();
}
