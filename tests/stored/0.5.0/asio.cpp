// Ordinary Asio in a node, and a function as a node, as in docs/guide/asio.md.
#include <piccolo/asio/bridge.hpp>
// Asio must come after the bridge.
#include <boost/asio/connect.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/system_timer.hpp>
#include <boost/asio/write.hpp>
#include <piccolo/asio/serve_options.hpp>
#include <piccolo/posix/function_node.hpp>
#include <piccolo/sim.hpp>
#include <thread>

using namespace piccolo;
using namespace std::chrono_literals;
namespace asio = boost::asio;
using asio::use_awaitable;
using asio::ip::tcp;
using asio::ip::udp;
#define MUST(...) \
  if (!(__VA_ARGS__)) throw std::runtime_error("error: " #__VA_ARGS__)

// It blocks, and has a thread.
int blocking_server() {
  asio::io_context io;
  tcp::acceptor acceptor(io, tcp::endpoint(tcp::v4(), 7000));
  for (;;)
    std::jthread(
        [socket = acceptor.accept()]() mutable { asio::write(socket, asio::buffer("slow", 4)); });
}

asio::awaitable<void> greet_once(asio::io_context& io) {
  tcp::acceptor acceptor(io, tcp::endpoint(tcp::v4(), 7000));
  udp::socket datagrams(io, udp::endpoint(udp::v4(), 7000));
  tcp::socket socket = co_await acceptor.async_accept(use_awaitable);
  socket.set_option(tcp::no_delay(true));
  co_await asio::async_write(socket, asio::buffer("fast", 4), use_awaitable);
  std::string text = "....";
  udp::endpoint from;
  co_await datagrams.async_receive_from(asio::buffer(text), from, use_awaitable);
  co_await datagrams.async_send_to(asio::buffer(text), from, use_awaitable);
}

asio::awaitable<void> say_goodbye(bridge::Socket socket) {
  co_await bridge::async_wait_for_drain(socket, use_awaitable);
  co_await asio::async_write(socket, asio::buffer("gone", 4), use_awaitable);
}

Task<void> server(Env& env, bool& has_signal) {
  bridge::Context io(env);
  asio::co_spawn(io, greet_once(io), asio::detached);
  co_await io.run_until_done();
  ServeOptions options;
  options.grace = 1s;
  Task<void> serving = bridge::serve(env, Endpoint(Address(), 7001), &say_goodbye, options);
  co_await with_timeout(env.clock, 3s, std::move(serving));
  bridge::Context waiting(env);
  asio::signal_set signals(waiting, SIGTERM);
  signals.async_wait([&](boost::system::error_code error, int number) {
    has_signal = !error && number == SIGTERM;
  });
  co_await with_timeout(env.clock, 1s, waiting.run());
  co_await env.clock.sleep_for(1h);
}

asio::awaitable<std::string> fetch(asio::io_context& io, const char* host, const char* port) {
  tcp::resolver resolver(io);
  tcp::socket socket(io);
  std::string text = "....";
  const auto found = co_await resolver.async_resolve(tcp::v4(), host, port, use_awaitable);
  co_await asio::async_connect(socket, found, use_awaitable);
  co_await asio::async_read(socket, asio::buffer(text), use_awaitable);
  co_return text + socket.remote_endpoint().address().to_string();
}

asio::awaitable<void> ask(asio::io_context& io) {
  const auto begin = std::chrono::steady_clock::now();
  asio::system_timer timer(io, 2s);
  co_await timer.async_wait(use_awaitable);
  MUST(std::chrono::steady_clock::now() - begin >= 2s &&
       std::chrono::steady_clock::now() - begin < 2100ms);
  const std::string slow = co_await fetch(io, "function", "7000");
  const std::string fast = co_await fetch(io, "n1", "7000");
  udp::socket datagrams(io, udp::v4());
  const udp::endpoint to(asio::ip::make_address(fast.substr(4)), 7000);
  std::string echo = "....";
  co_await datagrams.async_send_to(asio::buffer("ping", 4), to, use_awaitable);
  co_await datagrams.async_receive(asio::buffer(echo), use_awaitable);
  timer.expires_after(1s);
  co_await timer.async_wait(use_awaitable);
  const std::string last = co_await fetch(io, "n1", "7001");
  MUST(slow.starts_with("slow") && fast.starts_with("fast") && echo == "ping" &&
       last.starts_with("gone"));
}

Task<void> client(Env& env, bool& is_done) {
  bridge::Context io(env);
  const Result<void> asked = co_await io.run(ask(io));
  const Result<std::string> closed = co_await io.run(fetch(io, "n1", "7002"));
  asio::post(io, [&io] { io.stop(); });
  co_await io.run();
  is_done = asked && !closed && closed.error() == std::errc::connection_refused && io.stopped();
}

int main(int argc, char** argv) {
  return sim::run(argc, argv, [](sim::Simulation& simulation) {
    bool& is_done = simulation.keep<bool>(false);
    bool& has_signal = simulation.keep<bool>(false);
    simulation.add_node(simulation.add_host("n1"), "n1",
                        [&has_signal](Env& env) { return server(env, has_signal); });
    simulation.add_node(simulation.add_host("function"), "function",
                        posix::function_node(&blocking_server));
    simulation.add_client("c", [&is_done](Env& env) { return client(env, is_done); });
    simulation.eventually("done", 10s, [&] { return is_done && has_signal; });
  });
}
