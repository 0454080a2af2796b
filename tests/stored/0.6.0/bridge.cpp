// <piccolo/asio.hpp> in production: `make_server` waits for its port, a Unix socket works, and a
// cancellation is repeated.
#include <piccolo/asio.hpp>
#include <piccolo/net_real/real_world.hpp>
// Boost comes after the bridge.
#include <boost/asio.hpp>

namespace asio = boost::asio;
using namespace std::chrono_literals;
using piccolo::Task;

struct Server {
  Server(asio::io_context& context, std::uint16_t port, int& tries)
      : acceptor(context, {asio::ip::address_v4::loopback(), (++tries, port)}) {}
  asio::ip::tcp::acceptor acceptor;
};

asio::awaitable<char> through_unix_socket() {
  const auto executor = co_await asio::this_coro::executor;
  asio::local::stream_protocol::socket one(executor), other(executor);
  asio::local::connect_pair(one, other);
  char sent = 'u', received = 0;
  co_await one.async_write_some(asio::buffer(&sent, 1), asio::use_awaitable);
  co_await other.async_read_some(asio::buffer(&received, 1), asio::use_awaitable);
  co_return received;
}

asio::awaitable<void> ignore_one_cancellation() {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor, 60s);
  boost::system::error_code ignored;
  co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  co_await asio::this_coro::reset_cancellation_state();
  co_await timer.async_wait(asio::use_awaitable);
}

Task<void> close_after_a_try(piccolo::Env& env, [[maybe_unused]] piccolo::Listener listener,
                             const int& tries) {
  while (tries == 0) co_await env.clock.sleep_for(10ms);
}

Task<void> steps(piccolo::Env& env, int& exit_code) {
  piccolo::bridge::Context context(env);
  piccolo::Scope scope(env.executor);
  piccolo::Listener holder =
      env.network.listen(piccolo::Endpoint(piccolo::Address::v4(127, 0, 0, 1), 0)).value();
  std::uint16_t port = holder.local_endpoint().port;
  int tries = 0;
  scope.spawn(close_after_a_try(env, std::move(holder), tries));
  const std::unique_ptr<Server> server =
      co_await piccolo::bridge::make_server<Server>(env, context, port, tries);
  co_await scope.join();
  const piccolo::Result<char> received = co_await context.run(through_unix_socket());
  const piccolo::TimePoint begin = env.clock.now();
  co_await piccolo::with_timeout(env.clock, 10ms, context.run(ignore_one_cancellation()));
  const piccolo::Duration taken = env.clock.now() - begin;
  exit_code = !server || tries < 2 ? 11 : received != 'u' ? 12 : taken < 2s || taken > 50s ? 13 : 0;
}

int main() {
  int exit_code = 10;
  piccolo::RealWorld world{piccolo::RealOptions()};
  world.start(0, [&](piccolo::Env& env) { return steps(env, exit_code); });
  world.run();
  return exit_code;
}
