#include "web.hpp"

#include "piccolo/asio.hpp"
// Boost comes after the bridge.
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/websocket.hpp>

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace websocket = beast::websocket;
using namespace asio::experimental::awaitable_operators;
using asio::use_awaitable;
using Web = websocket::stream<bridge::Socket, false>;
using Outbox = Mailbox<std::string>;  // a WebSocket takes one write at a time

constexpr std::size_t line_bytes_max = 65'536;

// Awaits a task of Piccolo. Its error becomes an exception, which ends the session.
template <class Work>
auto run_task(Web& web, Work work) {
  return bridge::async_run(web.get_executor(), std::move(work), use_awaitable);
}

asio::awaitable<std::string> read_line(Web& web) {
  beast::flat_buffer buffer;
  co_await web.async_read(buffer, use_awaitable);
  co_return beast::buffers_to_string(buffer.data());
}

asio::awaitable<void> take_publications(Web& web, Board& board, Outbox& outbox) {
  for (;;) {
    const std::string line = co_await read_line(web);
    if (!web.got_text()) continue;  // subscribers would reject what is not UTF-8
    co_await run_task(web, board.publish(line.substr(0, line.find(' ')), line));
    co_await run_task(web, outbox.send("ok " + line));
  }
}

asio::awaitable<void> watch_board(Web& web, Board& board, Outbox& outbox) {
  Value last;
  for (;;) {
    last = co_await run_task(web, board.next_after(last.change));
    co_await run_task(web, outbox.send("is " + last.text));
  }
}

asio::awaitable<void> send_lines(Web& web, Outbox& outbox) {
  for (;;) {
    const std::string line = co_await run_task(web, outbox.receive());
    co_await web.async_write(asio::buffer(line), use_awaitable);
  }
}

asio::awaitable<void> say_goodbye(Web& web, Outbox& outbox) {
  co_await bridge::async_wait_for_drain(web.next_layer(), use_awaitable);
  co_await web.async_close(websocket::close_code::going_away, use_awaitable);
  outbox.close();  // which ends `send_lines`, and so the session
}

asio::awaitable<void> session(Board& board, bridge::Socket socket) {
  Web web(std::move(socket));
  web.set_option(websocket::stream_base::timeout{10s, 20s, true});
  web.read_message_max(line_bytes_max);
  co_await web.async_accept(use_awaitable);
  Outbox outbox(64);
  co_await (take_publications(web, board, outbox) && watch_board(web, board, outbox) &&
            send_lines(web, outbox) && say_goodbye(web, outbox));
}

// ---- the client of the world ----

asio::awaitable<void> speak(Web& web, const Visitor& visitor) {
  asio::steady_timer timer(web.get_executor());
  for (;;) {
    const std::string line = visitor.next();
    if (!line.empty()) co_await web.async_write(asio::buffer(line), use_awaitable);
    timer.expires_after(500ms);
    co_await timer.async_wait(use_awaitable);
  }
}

asio::awaitable<void> hear(Web& web, const Visitor& visitor) {
  for (;;) {
    const std::string line = co_await read_line(web);
    visitor.heard(line);
  }
}

asio::awaitable<void> converse(Stream stream, const Visitor& visitor) {
  const auto executor = co_await asio::this_coro::executor;
  Web web(executor, std::move(stream));
  web.set_option(websocket::stream_base::timeout{5s, 10s, true});
  co_await web.async_handshake("gateway", "/", use_awaitable);
  co_await (speak(web, visitor) && hear(web, visitor));
}

}  // namespace

Task<void> serve_web(Env& env, Endpoint local, ServeOptions options, Board& board) {
  return bridge::serve(env, local, std::bind_front(&session, std::ref(board)), std::move(options));
}

Task<Result<void>> visit_web(Env& env, Stream stream, const Visitor& visitor) {
  return bridge::run(env, converse(std::move(stream), visitor));
}
