#include "piccolo/asio/bridge.hpp"

#if BOOST_VERSION < 109000
#error "This needs a newer Boost than Debian's: see docs/start/likes.md"
#endif

#include <boost/asio.hpp>
#include <boost/redis/connection.hpp>
#include <boost/redis/src.hpp>

#include "client.hpp"

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

asio::awaitable<void> make_trips(boost::redis::connection& db, const Report& report) {
  asio::steady_timer timer(db.get_executor());
  for (int number = 0;; ++number) {
    boost::redis::request request;
    request.push("ECHO", number);
    boost::redis::response<int> reply;
    const auto [error, size] =
        co_await db.async_exec(request, reply, asio::cancel_after(5s, asio::as_tuple));
    if (!error) report(std::get<0>(reply).value() == number);
    timer.expires_after(100ms);
    co_await timer.async_wait();
  }
}

}  // namespace

piccolo::Task<void> run_client(piccolo::Env& env, piccolo::HostPort server, Report report) {
  piccolo::bridge::Context io(env);
  boost::redis::connection db(io, boost::redis::logger(boost::redis::logger::level::disabled));
  boost::redis::config config;
  config.addr = {server.host, std::to_string(server.port)};
  db.async_run(config, asio::detached);
  co_await io.run(make_trips(db, report));
}
