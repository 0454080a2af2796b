// HTTPS and WebSockets of Beast over Asio's own TLS streams, on the bridge. These templates take
// minutes to compile, so they have a program of their own, which is not part of the gate.

#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include <boost/asio/ssl.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/websocket.hpp>
#include <boost/beast/websocket/ssl.hpp>

#include "../service/asio_cases.hpp"
#include "piccolo/asio/serve_options.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"

namespace {

namespace asio = boost::asio;
using namespace piccolo;
using namespace piccolo::service_test;
namespace http = boost::beast::http;
namespace websocket = boost::beast::websocket;
using asio::use_awaitable;
using boost::system::error_code;

asio::ssl::context ssl_context(const tls::Identity& identity) {
  asio::ssl::context context(asio::ssl::context::tls);
  context.add_certificate_authority(asio::buffer(identity.authority));
  context.use_certificate_chain(asio::buffer(identity.certificate));
  context.use_private_key(asio::buffer(identity.key), asio::ssl::context::pem);
  context.set_verify_mode(asio::ssl::verify_peer);
  return context;
}

// Echoes bodies over HTTPS, and then messages of a WebSocket.
template <class Socket>
asio::awaitable<void> session(Socket socket, asio::ssl::context& ssl) {
  using Secure = asio::ssl::stream<Socket>;
  socket.expires_after(1h);
  Secure stream(std::move(socket), ssl);
  co_await stream.async_handshake(asio::ssl::stream_base::server, use_awaitable);
  boost::beast::flat_buffer buffer;
  http::request<http::string_body> request;
  for (;; request = {}) {
    co_await http::async_read(stream, buffer, request, use_awaitable);
    if (websocket::is_upgrade(request)) break;
    http::response<http::string_body> response(http::status::ok, 11, request.body());
    response.prepare_payload();
    co_await http::async_write(stream, response, use_awaitable);
  }
  websocket::stream<Secure> web(std::move(stream));
  web.set_option(websocket::stream_base::timeout{30s, 300s, false});
  co_await web.async_accept(request, use_awaitable);
  for (;; buffer.clear()) {
    co_await web.async_read(buffer, use_awaitable);
    co_await web.async_write(buffer.data(), use_awaitable);
  }
}

using Client = boost::beast::tcp_stream;

asio::awaitable<std::string> visit(HostPort server, asio::ssl::context& ssl, bool stays) {
  using Secure = asio::ssl::stream<Client>;
  const auto executor = co_await asio::this_coro::executor;
  Secure stream(Client(executor), ssl);
  stream.set_verify_callback(asio::ssl::host_name_verification(server.host));
  asio::ip::tcp::resolver resolver(executor);
  const auto found =
      co_await resolver.async_resolve(server.host, std::to_string(server.port), use_awaitable);
  co_await stream.next_layer().async_connect(found, use_awaitable);
  co_await stream.async_handshake(asio::ssl::stream_base::client, use_awaitable);
  http::request<http::string_body> request(http::verb::post, "/", 11, std::string(50'000, 'x'));
  request.prepare_payload();
  co_await http::async_write(stream, request, use_awaitable);
  boost::beast::flat_buffer buffer;
  http::response<http::string_body> response;
  co_await http::async_read(stream, buffer, response, use_awaitable);
  const bool has_ticket = SSL_SESSION_has_ticket(SSL_get_session(stream.native_handle())) == 1;
  websocket::stream<Secure> web(std::move(stream));
  co_await web.async_handshake(server.host, "/", use_awaitable);
  co_await web.async_write(asio::buffer("hello", 5), use_awaitable);
  co_await web.async_read(buffer, use_awaitable);
  if (stays) co_await web.async_read(buffer, use_awaitable);
  co_await web.async_close(websocket::close_code::normal, use_awaitable);
  co_return std::to_string(response.body().size()) + " " +
      boost::beast::buffers_to_string(buffer.data()) + (has_ticket ? " ticket" : "");
}

template <class Where>
Task<void> serve_web(Env& env, Where where, tls::Identity identity) {
  asio::ssl::context ssl = ssl_context(identity);
  const bridge::Session each = [&ssl](bridge::Socket socket) {
    return session(std::move(socket), ssl);
  };
  co_await bridge::serve(env, std::move(where), each);
}

Task<void> visit_on_loopback(Env& env, bool stays) {
  const tls::Identity identity = Authority().member("127.0.0.1");
  Watched watched(env);
  Listener listener = any_port(env);
  const HostPort address("127.0.0.1", listener.local_endpoint().port);
  Scope scope(env.executor);
  scope.spawn(serve_web(watched.env, std::move(listener), identity));
  auto garbage = co_await env.network.connect(address.host, address.port);
  co_await garbage->write_line("this is not a handshake");
  co_await watched.until_logged("warn: Closed the connection");
  asio::ssl::context ssl = ssl_context(identity);
  const TimePoint begin = env.clock.now();
  const auto got = co_await bridge::run(env, visit(address, ssl, stays));
  if (stays) CHECK((!got && (env.clock.now() - begin) / 1s == 300));
  if (!stays) CHECK(got.value_or(outcome(got)) == "50000 hello ticket");
  co_await cancel_and_join(scope);
}

BOTH_WORLDS("HTTPS and WebSocket work, and garbage loses only its connection") {
  co_await visit_on_loopback(env, false);
}

ASIO_CASE("HTTPS and WebSocket work on a tcp_stream") {
  asio::ssl::context ssl = ssl_context(Authority().member("127.0.0.1"));
  asio::ip::tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  acceptor.async_accept([&](error_code, asio::ip::tcp::socket socket) {
    asio::co_spawn(io, session(Client(std::move(socket)), ssl), asio::detached);
  });
  const HostPort address("127.0.0.1", acceptor.local_endpoint().port());
  const std::string got = co_await visit(address, ssl, false);
  CHECK(got == "50000 hello ticket");
}

TEST_CASE("sim: the idle timeout of a WebSocket fires in virtual time") {
  conformance::run(conformance::Backend::sim,
                   [](Env& env) { return visit_on_loopback(env, true); });
}

Task<void> keep_visiting(Env& env, tls::Identity identity, int* visits) {
  asio::ssl::context ssl = ssl_context(identity);
  for (Result<void> slept; slept;) {
    const auto got = co_await with_timeout(
        env.clock, 5s, bridge::run(env, visit(HostPort("web", 443), ssl, false)));
    if (got) ++*visits;
    if (got) CHECK(*got == "50000 hello ticket");
    slept = co_await env.clock.sleep_for(1s);
  }
}

TEST_CASE("under all faults, seeds with HTTPS and WebSocket pass and repeat") {
  int visits = 0;
  sim::WorldDescription world{
      "web", "", {}, [&visits](sim::Simulation& sim) {
        const tls::Identity identity = tls::simulated(sim, "web");
        sim.add_node(sim.add_host("web"), "web",
                     [=](Env& env) { return serve_web(env, Endpoint(Address(), 443), identity); });
        sim.add_node(sim.add_host("c"), "c",
                     [=, &visits](Env& env) { return keep_visiting(env, identity, &visits); });
        sim.at_heal([&visits] { visits = 0; });
        sim.eventually("visits again", 60s, [&visits] { return visits > 0; });
      }};
  world.duration = 5s;
  std::vector<std::uint64_t> hashes;
  for (std::uint64_t each = 0; each < 40; ++each) {
    const auto run = sim::run_world(world, sim::Scenario(world), 1 + each % 20);
    INFO(each << ": " << (run.violation ? run.violation->invariant + run.violation->detail : ""));
    REQUIRE(!run.violation);
    hashes.push_back(run.trace_hash);
    CHECK(run.trace_hash == hashes[each % 20]);
  }
}

}  // namespace
