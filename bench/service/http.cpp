// An HTTP server of Beast and an echo server, on a plain `io_context` (`asio`, `asio-echo`) and on
// a `bridge::Context` (`env`, `env-echo`). `bridge` is the first with `bridge::serve`.

#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include "echo.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "roles.hpp"

namespace piccolo::bench {
namespace {

namespace http = boost::beast::http;

template <class Socket>
asio::awaitable<void> answer(Socket socket) {
  for (boost::beast::flat_buffer buffer;;) {
    http::request<http::empty_body> request;
    co_await http::async_read(socket, buffer, request, asio::use_awaitable);
    http::response<http::string_body> reply(http::status::ok, request.version(), "ok\n");
    reply.prepare_payload();
    co_await http::async_write(socket, reply, asio::use_awaitable);
  }
}

void start_server(asio::io_context& io, bool echoes) {
  asio::ip::tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  announce(acceptor.local_endpoint().port());
  const AsioSession session = echoes ? &echo : AsioSession(&answer<asio::ip::tcp::socket>);
  asio::co_spawn(io, accept_all(std::move(acceptor), session), asio::detached);
}

Task<void> serve_on_env(Env& env, bool echoes) {
  bridge::Context io(env);
  start_server(io, echoes);
  co_await io.run();
}

Task<void> serve_on_bridge(Env& env) {
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  announce(listener.local_endpoint().port);
  return bridge::serve(env, std::move(listener), &answer<bridge::Socket>);
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  using namespace piccolo;
  const std::string kind = bench::Role({argv, static_cast<std::size_t>(argc)}).kind;
  const bool echoes = kind.ends_with("-echo");
  if (kind.starts_with("asio")) {
    boost::asio::io_context io(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE);
    bench::start_server(io, echoes);
    io.run();
    return 1;
  }
  RealWorld world{RealOptions()};
  world.start(0, [&](Env& env) {
    return kind == "bridge" ? bench::serve_on_bridge(env) : bench::serve_on_env(env, echoes);
  });
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
