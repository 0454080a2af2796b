// Ordinary code of Beast and Boost.Redis. Only the last function knows of Piccolo.

#include "service.hpp"

#include "piccolo/asio.hpp"

#if BOOST_VERSION < 109000
#error "This needs a newer Boost than Debian's: see docs/start/likes.md"
#endif

#include <boost/asio.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/redis/connection.hpp>
#include <boost/redis/src.hpp>

namespace asio = boost::asio;
namespace http = boost::beast::http;
namespace redis = boost::redis;
using namespace std::chrono_literals;
using asio::ip::tcp;

asio::awaitable<std::optional<long>> add_like(redis::connection& db,
                                              [[maybe_unused]] std::string id) {
  redis::request request;
  request.push("INCR", "count");
  request.push("GET", "count");
  for (int attempt = 0; attempt < 3; ++attempt) {
    redis::response<redis::ignore_t, long> reply;
    const auto [error, size] =
        co_await db.async_exec(request, reply, asio::cancel_after(2s, asio::as_tuple));
    if (!error) co_return std::get<1>(reply).value();
  }
  co_return std::nullopt;
}

asio::awaitable<void> answer(boost::beast::tcp_stream stream, redis::connection& db) {
  stream.expires_after(30s);
  boost::beast::flat_buffer buffer;
  http::request<http::empty_body> request;
  co_await http::async_read(stream, buffer, request);
  http::response<http::string_body> reply(http::status::method_not_allowed, request.version());
  if (request.method() == http::verb::post) {
    const std::optional<long> likes = co_await add_like(db, request.target());
    reply.result(likes ? http::status::ok : http::status::service_unavailable);
    if (likes) reply.body() = "likes: " + std::to_string(*likes) + "\n";
  }
  reply.keep_alive(false);
  reply.prepare_payload();
  co_await http::async_write(stream, reply);
}

asio::awaitable<void> accept_clients(tcp::endpoint local, redis::connection& db) {
  const auto executor = co_await asio::this_coro::executor;
  tcp::acceptor acceptor(executor, local);
  for (;;) {
    tcp::socket socket = co_await acceptor.async_accept();
    boost::beast::tcp_stream stream(std::move(socket));
    asio::co_spawn(executor, answer(std::move(stream), db), asio::detached);
  }
}

piccolo::Task<void> serve_likes(piccolo::Env& env, piccolo::Endpoint local,
                                piccolo::HostPort redis) {
  piccolo::bridge::Context io(env);
  redis::connection db(io, redis::logger(redis::logger::level::disabled));
  redis::config config;
  config.addr = {redis.host, std::to_string(redis.port)};
  db.async_run(config, asio::detached);
  const tcp::endpoint address(asio::ip::make_address(local.address.to_string()), local.port);
  for (;;) {
    env.log.info("Serving on [{}]", local);
    const auto ended = co_await io.run(accept_clients(address, db));
    if (piccolo::is_canceled(ended.error())) co_return;
    env.log.warn("Cannot accept clients: {}", ended.error().message());
    const auto slept = co_await env.clock.sleep_for(1s);
    if (!slept) co_return;
  }
}
