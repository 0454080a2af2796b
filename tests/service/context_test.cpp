// How a `bridge::Context` runs, stops and dies, and what it refuses.

#include "../unit/death.hpp"
#include "asio_cases.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"
#include "unbridged.hpp"

namespace context_test {
namespace {

namespace asio = boost::asio;
using namespace piccolo;
using namespace piccolo::service_test;
using asio::use_awaitable;
using asio::ip::tcp;
using boost::system::error_code;
using Use = void (*)(asio::io_context&);

// A server as in Asio's examples.
struct Stoppable {
  Stoppable(asio::io_context& io, bool stops_context)
      : signals(io, SIGINT, SIGTERM), timer(io, 1h) {
    timer.async_wait([this](error_code) { log += " drained"; });
    signals.async_wait([this, &io, stops_context](error_code, int number) {
      log += std::to_string(number);
      timer.cancel();
      if (stops_context) io.stop();
    });
  }
  asio::signal_set signals;
  asio::steady_timer timer;
  std::string log;
};

TEST_CASE("asio: a signal_set gets the stop, and the rest runs unless it stops the context") {
  for (const bool stops : {false, true}) {
    asio::io_context io;
    Stoppable server(io, stops);  // NOLINT(misc-const-correctness): its handlers change it
    REQUIRE(std::raise(SIGTERM) == 0);
    io.run();
    CHECK(server.log == (stops ? "15" : "15 drained"));
  }
}

BOTH_WORLDS("a signal_set gets the stop, and the rest runs unless it stops the context") {
  for (const bool stops : {false, true}) {
    bridge::Context io(env);
    Stoppable server(io, stops);  // NOLINT(misc-const-correctness): its handlers change it
    co_await with_timeout(env.clock, 1ms, io.run());
    CHECK(server.log == (stops ? "15" : "15 drained"));
    io.restart();
    co_await io.run_until_done();
    CHECK(server.log == "15 drained");
  }
}

BOTH_WORLDS("a task can post to a context that waits, and end its work") {
  bridge::Context io(env);
  auto guard = asio::make_work_guard(io);
  Scope scope(env.executor);
  scope.spawn(io.run_until_done());
  for (int turn = 0; turn < 2; ++turn) {
    Flag called;
    asio::post(io, [&called] { called.set(); });
    const Result<void> waited = co_await called.wait();
    CHECK((waited && !scope.empty()));
  }
  guard.reset();
  co_await scope.join();
}

asio::awaitable<void> clean_up_after_cancellation(asio::io_context& io, bool& is_clean) {
  asio::steady_timer timer(io, 1h);
  error_code error;
  co_await timer.async_wait(asio::redirect_error(use_awaitable, error));
  co_await asio::this_coro::reset_cancellation_state();
  timer.expires_after(30ms);
  co_await timer.async_wait(use_awaitable);
  is_clean = error == asio::error::operation_aborted;
}

TEST_CASE("asio: a canceled coroutine can clean up") {
  asio::io_context io;
  asio::cancellation_signal signal;
  bool is_clean = false;
  asio::co_spawn(io, clean_up_after_cancellation(io, is_clean),
                 asio::bind_cancellation_slot(signal.slot(), asio::detached));
  io.poll();
  signal.emit(asio::cancellation_type::terminal);
  io.run();
  CHECK(is_clean);
}

BOTH_WORLDS("a canceled coroutine can clean up") {
  bridge::Context io(env);
  bool is_clean = false;
  co_await with_timeout(env.clock, 1ms, io.run(clean_up_after_cancellation(io, is_clean)));
  CHECK(is_clean);
}

asio::awaitable<void> ignore_cancellations(asio::io_context& io, int& left) {
  asio::steady_timer timer(io, 1h);
  for (error_code error; left > 0; --left) {
    co_await timer.async_wait(asio::redirect_error(use_awaitable, error));
    co_await asio::this_coro::reset_cancellation_state();
  }
}

BOTH_WORLDS("a coroutine that ignores its cancellation is canceled again after a pause") {
  Watched watched(env);
  bridge::Context io(watched.env);
  int left = 5;
  const TimePoint begin = env.clock.now();
  co_await with_timeout(env.clock, 1ms, io.run(ignore_cancellations(io, left)));
  CHECK(left == 0);
  CHECK(env.clock.now() - begin >= 2s);
  CHECK(watched.text.contains("warn: A coroutine of Asio is still running"));
}

Task<void> stop_reluctantly(Env& env) {
  bridge::Context io(env);
  int left = 2;
  co_await io.run(ignore_cancellations(io, left));
}

TEST_CASE("the pause before a second cancellation does not count against a stop") {
  const sim::WorldDescription world{"reluctant", "", {}, [](sim::Simulation& sim) {
                                      sim.add_node(sim.add_host("a"), "a", &stop_reluctantly);
                                    }};
  sim::Scenario scenario(world);
  scenario.listed = std::vector<ListedFault>{{"test", "5s stop a, restart in 4s"}};
  const auto run = sim::run_world(world, scenario, 1);
  CHECK((run.violation ? run.violation->invariant + run.violation->detail : "").empty());
}

Task<Result<void>> throw_or_wait(Flag& other, bool throws) {
  if (throws) throw std::runtime_error("bad input");
  co_return co_await other.wait();
}

Task<void> note_outcome(bridge::Context& io, Flag& ended, bool throws, std::string& log) {
  try {
    const auto result = co_await io.run(
        bridge::async_run(io.get_executor(), throw_or_wait(ended, throws), use_awaitable));
    log += outcome(result);
  } catch (const std::runtime_error& error) {
    log += error.what();
  }
  ended.set();
}

BOTH_WORLDS("the exception of a task reaches only the coroutine that awaits it") {
  bridge::Context io(env);
  Flag ended;
  std::string of_bystander;
  std::string of_thrower;
  Scope scope(env.executor);
  scope.spawn(note_outcome(io, ended, false, of_bystander));
  scope.spawn(note_outcome(io, ended, true, of_thrower));
  co_await scope.join();
  CHECK((of_bystander == "ok" && of_thrower == "bad input"));
}

asio::awaitable<void> ignore_the_error(bridge::Context& io, Flag& ended) {
  boost::system::error_code ignored;
  auto token = asio::redirect_error(use_awaitable, ignored);
  co_await bridge::async_run(io.get_executor(), throw_or_wait(ended, true), token);
}

BOTH_WORLDS("the exception of a task is rethrown even if its coroutine ignores the error") {
  bridge::Context io(env);
  Flag ended;
  std::string message;
  try {
    co_await io.run(ignore_the_error(io, ended));
  } catch (const std::runtime_error& error) {
    message = error.what();
  }
  CHECK(message == "bad input");
}

Task<void> note_signals(Env& env, std::vector<int>& numbers) {
  bridge::Context io(env);
  asio::signal_set signals(io, SIGHUP, SIGTERM);
  while (numbers.empty() || numbers.back() == SIGHUP) {
    const Result<int> number = co_await io.run(signals.async_wait(use_awaitable));
    numbers.push_back(number.value_or(0));
  }
}

TEST_CASE("a signal set gets the reloads of its node, and then its stop") {
  std::vector<int> numbers;
  World world(1, WorldOptions());
  const ProcessId node = world.add_process(world.add_host("n"), "n",
                                           [&](Env& env) { return note_signals(env, numbers); });
  world.start(node);
  for (const auto send : {&World::reload, &World::reload, &World::stop}) {
    (world.*send)(node);
    CHECK(world.run_until_idle());
  }
  CHECK(numbers == std::vector<int>{SIGHUP, SIGHUP, SIGTERM});
}

asio::awaitable<void> use_in_coroutine(asio::io_context& io, Use use) { co_return use(io); }

std::vector<std::pair<std::string, Use>> refused_uses() {
  using Io = asio::io_context;
  return {
      {"use `async_connect`",
       [](Io& io) { tcp::socket(io).connect({asio::ip::address_v4::loopback(), 1}); }},
      {"use `async_write`",
       [](Io& io) { tcp::socket(io, tcp::v4()).write_some(asio::buffer("x")); }},
      {"use `async_accept`", [](Io& io) { tcp::acceptor(io, tcp::v4()).accept(); }},
      {"use `async_wait`", [](Io& io) { asio::system_timer(io, 1h).wait(); }},
      {"use `async_resolve`", [](Io& io) { tcp::resolver(io).resolve("localhost", "1"); }},
      {"file descriptor", [](Io& io) { tcp::socket(io, tcp::v4()).native_handle(); }},
      {"socket option",
       [](Io& io) { tcp::socket(io, tcp::v4()).set_option(asio::ip::unicast::hops(1)); }},
#if BOOST_VERSION >= 109300
      {"several datagrams",
       [](Io& io) {
         const std::array datagrams{asio::buffer("x"), asio::buffer("y")};
         asio::ip::udp::socket(io, asio::ip::udp::v4())
             .async_send_multiple(datagrams, asio::detached);
       }},
#endif
      {"other signals", [](Io& io) { asio::signal_set(io, SIGUSR1).async_wait(asio::detached); }}};
}

std::vector<std::pair<std::string, Use>> uses_for_production() {
  using Io = asio::io_context;
  return {{"Unix socket", [](Io& io) { asio::local::stream_protocol::socket(io).open(); }},
          {"this kind of socket",
           [](Io& io) { asio::ip::icmp::socket(io).open(asio::ip::icmp::v4()); }},
          {"descriptor, pipe", [](Io& io) { asio::posix::stream_descriptor(io).close(); }},
          {"compiled without the bridge", &unbridged::start_timer}};
}

Task<void> expect_refusals(Env& env, std::vector<std::pair<std::string, Use>> all) {
  for (const auto& each : all) {
    bridge::Context io(env);
    asio::co_spawn(io, use_in_coroutine(io, each.second), asio::detached);
    std::string message;
    try {
      co_await io.run_until_done();
    } catch (const std::logic_error& error) {
      message = error.what();
    }
    CAPTURE(each.first, message);
    CHECK(message.contains(each.first));
  }
}

BOTH_WORLDS("what an Env cannot do is refused, even in a detached coroutine") {
  return expect_refusals(env, refused_uses());
}

TEST_CASE("a simulation also refuses what only works in production") {
  conformance::run(conformance::Backend::sim,
                   [](Env& env) { return expect_refusals(env, uses_for_production()); });
}

BOTH_WORLDS("a refused operation ends the run of the coroutine that awaits it") {
  bridge::Context io(env);
  asio::signal_set signals(io, SIGUSR1);
  std::string message;
  try {
    co_await io.run(signals.async_wait(use_awaitable));
  } catch (const std::logic_error& error) {
    message = error.what();
  }
  CHECK(message.contains("other signals"));
}

BOTH_WORLDS("a task can stop a context that has no work") {
  bridge::Context io(env);
  Scope scope(env.executor);
  scope.spawn(io.run());
  co_await env.clock.sleep_for(1ms);
  io.stop();
  co_await scope.join();
  CHECK(io.stopped());
}

void post_throwers(asio::io_context& io, std::string& log) {
  for (const char* const name : {"a", "b"})
    asio::post(io, [name] { throw std::runtime_error(name); });
  asio::post(io, [&log] { log += "c"; });
}

TEST_CASE("asio: each exception of a handler ends a run, before the next handler") {
  asio::io_context io;
  std::string log;
  for (post_throwers(io, log); !log.contains('c');) {
    try {
      io.run();
    } catch (const std::runtime_error& error) {
      log += error.what();
    }
  }
  CHECK(log == "abc");
}

BOTH_WORLDS("each exception of a handler ends a run, before the next handler") {
  bridge::Context io(env);
  std::string log;
  for (post_throwers(io, log); !log.contains('c');) {
    try {
      co_await io.run_until_done();
    } catch (const std::runtime_error& error) {
      log += error.what();
    }
  }
  CHECK(log == "abc");
}

Task<void> use_context(Env& env, Use use) {
  bridge::Context io(env);
  co_await io.run(use_in_coroutine(io, use));
}

TEST_CASE("another thread and a blocking run stop the program with a message") {
  const auto message_of = [](Use use) {
    return test::abort_message([use] {
      conformance::run(conformance::Backend::sim,
                       [use](Env& env) { return use_context(env, use); });
    });
  };
  CHECK(message_of([](asio::io_context& io) { io.run(); }).contains("co_await context.run()"));
  const Use from_thread = [](asio::io_context& io) {
    std::thread([&io] { asio::post(io, [] {}); }).join();
  };
  CHECK(message_of(from_thread).contains("use `offload`"));
}

BOTH_WORLDS("a library that was compiled without the bridge works on its own io_context") {
  CHECK(unbridged::stream_times_out());
  co_return;
}

asio::awaitable<void> wait_for_an_hour(Flag& began) {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor, 1h);
  began.set();
  co_await timer.async_wait(use_awaitable);
}

Task<void> run_for_an_hour(bridge::Context& io, Flag& began, std::string& ended) {
  const Result<void> result = co_await io.run(wait_for_an_hour(began));
  ended = outcome(result);
}

BOTH_WORLDS("destroying a context ends the tasks that run it") {
  Flag began;
  std::string ended;
  Scope scope(env.executor);
  auto io = std::make_unique<bridge::Context>(env);
  scope.spawn(io->run());
  scope.spawn(run_for_an_hour(*io, began, ended));
  co_await began.wait();
  scope.spawn(io->run_until_done());  // it has not started
  io.reset();
  co_await scope.join();
  CHECK(ended == "operation_canceled");
}

// `leaked` stands for a session that owns itself.
Task<void> leak_socket(Env& env, std::optional<tcp::socket>& leaked) {
  CHECK(std::chrono::steady_clock::now().time_since_epoch() == env.clock.now().time_since_epoch());
  CHECK(std::time(nullptr) == env.clock.wall_now().time_since_epoch() / 1s);
  bridge::Context io(env);
  tcp::acceptor acceptor(io, {tcp::v4(), 80});
  acceptor.async_accept(leaked.emplace(io), asio::detached);
  co_await io.run();
}

Task<void> await_end_of_stream(Env& env, bool& has_ended) {
  co_await env.clock.sleep_for(1s);
  Result<Stream> stream = co_await env.network.connect("a", 80);
  const Result<std::string> line = co_await stream.value().read_line();
  has_ended = outcome(line) == "end_of_stream";
}

TEST_CASE("a kill closes a socket that outlives its context") {
  const sim::WorldDescription world{
      "leak", "", {}, [](sim::Simulation& sim) {
        auto& leaked = sim.keep<std::optional<tcp::socket>>();
        bool& has_ended = sim.keep<bool>(false);
        sim.add_node(sim.add_host("a"), "a",
                     [&leaked](Env& env) { return leak_socket(env, leaked); });
        sim.add_client("c", [&has_ended](Env& env) { return await_end_of_stream(env, has_ended); });
        sim.always("it ends with the kill",
                   [&] { return has_ended || sim.world().now() < TimePoint(7s); });
      }};
  sim::Scenario scenario(world);
  scenario.listed = std::vector<ListedFault>{{"test", "5s kill a, restart in 4s"}};
  const auto run = sim::run_world(world, scenario, 1);
  CHECK((run.violation ? run.violation->invariant + run.violation->detail : "").empty());
}

}  // namespace
}  // namespace context_test
