// A program has its own Asio beside Piccolo's. These settings give its classes another layout.
#define BOOST_ASIO_DISABLE_EPOLL
#define BOOST_ASIO_DISABLE_THREADS

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <csignal>
#include <optional>

#include "support.hpp"

namespace piccolo::test {
namespace {

class OwnSignals {
 public:
  explicit OwnSignals(int number) : set_(io_, number) {}

  // The signal that has arrived, or 0.
  int take() {
    int taken = 0;
    set_.async_wait([&](const boost::system::error_code& error, int number) {
      if (!error) taken = number;
    });
    io_.restart();
    io_.poll();
    set_.cancel();
    io_.poll();
    return taken;
  }

 private:
  boost::asio::io_context io_;
  boost::asio::signal_set set_;
};

RealOptions with_signals() {
  RealOptions options = quiet();
  options.handle_signals = true;
  return options;
}

Task<void> raise_and_sleep(Env& env, int number, Duration time, bool* is_canceled) {
  static_cast<void>(::raise(number));
  const auto slept = co_await env.clock.sleep_for(time);
  *is_canceled = !slept;
}

bool is_stopped_by(RealWorld& world, int number, Duration within = 1min) {
  bool is_canceled = false;
  world.start(0, [&](Env& env) { return raise_and_sleep(env, number, within, &is_canceled); });
  world.run();
  return is_canceled;
}

Task<void> talk_and_run(Env& env, boost::asio::io_context* io) {
  Pair pair = co_await connect_pair(env);
  io->run();
  co_await pause(env, 1ms);
  co_await require_sends(pair.client, pair.server, "hello");
}

}  // namespace

TEST_CASE("own Asio: it works beside a world, with other settings") {
  boost::asio::io_context io;
  boost::asio::steady_timer timer(io, 1ms);
  bool has_fired = false;
  timer.async_wait([&](const boost::system::error_code& error) { has_fired = !error; });
  run_real([&](Env& env) { return talk_and_run(env, &io); });
  CHECK(has_fired);
}

TEST_CASE("own Asio: a set that is older than the world shares its signal, and keeps it") {
  OwnSignals own(SIGTERM);
  {
    RealWorld world(with_signals());
    CHECK(is_stopped_by(world, SIGTERM));
    CHECK(own.take() == SIGTERM);
    CHECK(is_stopped_by(world, SIGINT));
    CHECK(own.take() == 0);
  }
  REQUIRE(::raise(SIGTERM) == 0);
  CHECK(own.take() == SIGTERM);
}

TEST_CASE("own Asio: a set that is newer than the world shares its signal, and keeps it") {
  std::optional<RealWorld> world(with_signals());
  OwnSignals own(SIGTERM);
  CHECK(is_stopped_by(*world, SIGTERM));
  CHECK(own.take() == SIGTERM);
  world.reset();
  REQUIRE(::raise(SIGTERM) == 0);
  CHECK(own.take() == SIGTERM);
}

TEST_CASE("own Asio: the world keeps a signal whose set has been destroyed") {
  std::optional<OwnSignals> own(SIGTERM);
  {
    RealWorld world(with_signals());
    own.reset();
    CHECK(is_stopped_by(world, SIGTERM));
  }
  CHECK(::signal(SIGTERM, SIG_DFL) == SIG_DFL);
}

TEST_CASE("own Asio: another signal does not stop the world") {
  RealWorld world(with_signals());
  OwnSignals own(SIGUSR1);
  CHECK_FALSE(is_stopped_by(world, SIGUSR1, 1ms));
  CHECK(own.take() == SIGUSR1);
}

}  // namespace piccolo::test
