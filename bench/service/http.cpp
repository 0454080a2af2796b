// The same HTTP server of Beast on the bridge (`bridge`), and on Asio's own socket (`asio`).

#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include "piccolo/net_real/real_world.hpp"
#include "roles.hpp"

namespace piccolo::bench {
namespace {

namespace asio = boost::asio;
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

asio::awaitable<void> serve_on_asio() {
  const auto executor = co_await asio::this_coro::executor;
  asio::ip::tcp::acceptor acceptor(executor, {asio::ip::address_v4::loopback(), 0});
  announce(acceptor.local_endpoint().port());
  for (;;) {
    auto socket = co_await acceptor.async_accept(asio::use_awaitable);
    socket.set_option(asio::ip::tcp::no_delay(true));
    asio::co_spawn(executor, answer(std::move(socket)), asio::detached);
  }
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
  if (bench::Role({argv, static_cast<std::size_t>(argc)}).kind == "asio") {
    boost::asio::io_context io(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE);
    boost::asio::co_spawn(io, bench::serve_on_asio(), boost::asio::detached);
    io.run();
    return 1;
  }
  RealWorld world{RealOptions()};
  world.start(0, &bench::serve_on_bridge);
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
