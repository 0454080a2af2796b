// Code for Asio on an `Env`, as in docs/guide/asio.md.
#include <piccolo/asio/bridge.hpp>
// The bridge must come before Asio.
#include <boost/asio/read.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <piccolo/asio/context.hpp>
#include <piccolo/asio/socket.hpp>
#include <piccolo/sim.hpp>

using namespace piccolo;
using namespace std::chrono_literals;
namespace asio = boost::asio;

asio::awaitable<void> echo(bridge::Socket socket) {
  char text[4];
  socket.expires_after(5s);
  co_await asio::async_read(socket, asio::buffer(text), asio::use_awaitable);
  socket.expires_never();
  co_await asio::async_write(socket, asio::buffer(text), asio::use_awaitable);
  socket.shutdown(asio::socket_base::shutdown_send);
}

asio::awaitable<void> accept_one(bridge::Context& context) {
  bridge::Acceptor acceptor(context.get_executor(), Endpoint(Address(), 81));
  bridge::Socket socket = co_await acceptor.async_accept(asio::use_awaitable);
  co_await echo(std::move(socket));
}

Task<void> server(Env& env) {
  bridge::Context context(env);
  co_await context.run(accept_one(context));
  co_await bridge::serve(env, Endpoint(Address(), 80), &echo, 8);
}

asio::awaitable<bool> ask(Env& env, int port) {
  const auto executor = co_await asio::this_coro::executor;
  const TimePoint begin = env.clock.now();
  asio::steady_timer timer(executor, 1s);
  co_await timer.async_wait(asio::use_awaitable);
  co_await bridge::async_run(executor, env.clock.sleep_for(1s), asio::use_awaitable);
  bridge::Socket socket(executor);
  std::string host = "n1", sent = "ping", got = "....";
  co_await socket.async_connect(host, port, asio::use_awaitable);
  co_await asio::async_write(socket, asio::buffer(sent), asio::use_awaitable);
  co_await asio::async_read(socket, asio::buffer(got), asio::use_awaitable);
  socket.close();
  co_return got == sent && !socket.is_open() && env.clock.now() - begin >= 2s;
}

Task<void> client(Env& env, bool& is_done) {
  const Result<bool> first = co_await bridge::run(env, ask(env, 81));
  const Result<bool> second = co_await bridge::run(env, ask(env, 80));
  const Result<bool> closed = co_await bridge::run(env, ask(env, 82));
  is_done =
      first == true && second == true && !closed && closed.error() == std::errc::connection_refused;
}

int main(int argc, char** argv) {
  return sim::run(argc, argv, [](sim::Simulation& simulation) {
    bool& is_done = simulation.keep<bool>(false);
    simulation.add_node(simulation.add_host("n1"), "n1", &server);
    simulation.add_client("c", [&is_done](Env& env) { return client(env, is_done); });
    simulation.eventually("done", 10s, [&is_done] { return is_done; });
  });
}
