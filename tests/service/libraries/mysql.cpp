#include "piccolo/asio/bridge.hpp"

#if BOOST_VERSION < 109000
#error "This needs a newer Boost than Debian's: see docs/start/likes.md"
#endif

#include <boost/asio.hpp>
#include <boost/mysql/connection_pool.hpp>
#include <boost/mysql/results.hpp>

#include "client.hpp"

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

asio::awaitable<void> make_trip(boost::mysql::connection_pool& pool, int number,
                                const Report& report) {
  auto connection = co_await pool.async_get_connection();
  const auto statement = co_await connection->async_prepare_statement("SELECT ? + 1");
  boost::mysql::results results;
  co_await connection->async_execute(statement.bind(number), results);
  report(results.rows().at(0).at(0).as_int64() == number + 1);
}

asio::awaitable<void> make_trips(boost::mysql::connection_pool& pool, const Report& report) {
  asio::steady_timer timer(pool.get_executor());
  for (int number = 0;; ++number) {
    co_await asio::co_spawn(pool.get_executor(), make_trip(pool, number, report),
                            asio::cancel_after(5s, asio::as_tuple));
    timer.expires_after(100ms);
    co_await timer.async_wait();
  }
}

}  // namespace

piccolo::Task<void> run_client(piccolo::Env& env, piccolo::HostPort server, Report report) {
  piccolo::bridge::Context io(env);
  boost::mysql::pool_params settings;
  settings.server_address.emplace_host_and_port(server.host, server.port);
  settings.username = "app";
  settings.ssl = boost::mysql::ssl_mode::disable;
  settings.retry_interval = 1s;
  boost::mysql::connection_pool pool(io, std::move(settings));
  pool.async_run(asio::detached);
  co_await io.run(make_trips(pool, report));
}
