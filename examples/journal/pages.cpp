// Health and metrics over HTTP, with ordinary Boost.Beast.
#include "piccolo/asio/bridge.hpp"
// Boost comes after the bridge.
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include "journal.hpp"

using namespace piccolo;
namespace http = boost::beast::http;

boost::asio::awaitable<void> answer(bridge::Socket socket, Count records) {
  for (boost::beast::flat_buffer buffer;;) {
    socket.expires_after(std::chrono::seconds(30));
    http::request<http::empty_body> request;
    co_await http::async_read(socket, buffer, request, boost::asio::use_awaitable);
    http::response<http::string_body> reply(http::status::ok, request.version());
    if (request.target() == "/healthz") reply.body() = "ok\n";
    if (request.target() == "/metrics") reply.body() = fmt::format("records {}\n", records());
    if (reply.body().empty()) reply.result(http::status::not_found);
    reply.keep_alive(request.keep_alive());
    reply.prepare_payload();
    co_await http::async_write(socket, reply, boost::asio::use_awaitable);
    if (!reply.keep_alive()) co_return;
  }
}

Task<void> serve_pages(Env& env, Endpoint local, const Count& records) {
  return bridge::serve(env, local, [=](auto socket) { return answer(std::move(socket), records); });
}
