// with_grace, Changes, offload and serve_connections.

#include <array>
#include <future>
#include <memory>
#include <stdexcept>

#include "piccolo/core/offload.hpp"
#include "piccolo/core/serve_connections.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/yield.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "support.hpp"

namespace piccolo::service_test::parts {

Task<int> slow_seven(Env& env) {
  co_await env.clock.sleep_for(2ms);
  co_return 7;
}
Task<void> wait_forever(Env& env) { co_await env.clock.sleep_for(1h); }
Task<void> throw_later(Env& env) {
  co_await env.clock.sleep_for(1ms);
  throw std::runtime_error("thrown");
}

BOTH_WORLDS("with_grace finishes work after a cancellation, and the task stays canceled") {
  Fiber* const fiber = co_await this_fiber();
  fiber->request_cancel();
  fiber->request_cancel();
  const Result<void> slept =
      co_await with_grace(env.clock, std::chrono::seconds::max(), env.clock.sleep_for(1ms));
  CHECK(outcome(slept) == "ok");
  const Result<int> value = co_await with_grace(env.clock, 1h, slow_seven(env));
  CHECK(value == 7);
  const Result<void> late = co_await with_grace(env.clock, 1ms, env.clock.sleep_for(1h));
  CHECK(outcome(late) == "timed_out");
  const Result<void> late_task = co_await with_grace(env.clock, 1ms, wait_forever(env));
  CHECK(outcome(late_task) == "timed_out");
  fiber->retract_cancel();
  CHECK(fiber->cancel_requested());
  fiber->retract_cancel();
  CHECK(!fiber->cancel_requested());
}

BOTH_WORLDS("the grace begins with the cancellation") {
  const Result<int> unlimited = co_await with_grace(env.clock, 0s, slow_seven(env));
  CHECK(unlimited == 7);
  const TimePoint begin = env.clock.now();
  const auto late =
      co_await with_timeout(env.clock, 20ms, with_grace(env.clock, 30ms, wait_forever(env)));
  CHECK(outcome(late) == "timed_out");
  CHECK(env.clock.now() - begin >= 50ms);
}

BOTH_WORLDS("with_grace rethrows the exception of its work") {
  std::string what;
  try {
    co_await with_grace(env.clock, 1s, throw_later(env));
  } catch (const std::runtime_error& error) {
    what = error.what();
  }
  CHECK(what == "thrown");
}

Task<void> note_change(Changes* changes, int* waiting, std::string* results) {
  ++*waiting;
  const auto waited = co_await changes->wait();
  *results += outcome(waited) + " ";
}

BOTH_WORLDS("Changes wakes those that wait now") {
  auto changes = std::make_unique<Changes>();
  changes->notify();
  const auto forgotten = co_await with_timeout(env.clock, 1ms, changes->wait());
  CHECK(outcome(forgotten) == "timed_out");
  int waiting = 0;
  std::string results;
  Scope scope(env.executor);
  for (int each = 0; each < 3; ++each) scope.spawn(note_change(changes.get(), &waiting, &results));
  while (waiting < 3) co_await yield();
  changes->notify_one();
  while (results.empty()) co_await yield();
  CHECK(results == "ok ");
  changes->notify();
  co_await scope.join();
  CHECK(results == "ok ok ok ");
  scope.spawn(note_change(changes.get(), &waiting, &results));
  while (waiting < 4) co_await yield();
  changes.reset();
  co_await scope.join();
  CHECK(results == "ok ok ok operation_canceled ");
}

BOTH_WORLDS("offload gives values and exceptions, and skips the work of a canceled task") {
  auto doubled = [input = std::make_unique<int>(21)] { return std::make_unique<int>(2 * *input); };
  const auto value = co_await offload(env, std::move(doubled));
  CHECK(**value == 42);
  const auto calls = std::make_shared<int>(0);
  const auto count = [calls] { ++*calls; };
  Result<void> counted = co_await offload(env, count);
  CHECK(outcome(counted) == "ok");
  Fiber* const fiber = co_await this_fiber();
  fiber->request_cancel();
  counted = co_await offload(env, count);
  fiber->retract_cancel();
  CHECK(outcome(counted) == "operation_canceled");
  const auto thrower = [] { throw std::runtime_error("thrown"); };
  std::string what;
  try {
    co_await offload(env, thrower);
  } catch (const std::runtime_error& error) {
    what = error.what();
  }
  CHECK(what == "thrown");
  CHECK(*calls == 1);
}

Task<void> greet(Stream stream) {
  co_await stream.write_line("hello");
  co_await stream.read_line();
}

BOTH_WORLDS("serve_connections waits for its port, and limits its connections") {
  Watched watched(env);
  Listener squatter = any_port(env);
  const Endpoint local = squatter.local_endpoint();
  Scope scope(env.executor);
  scope.spawn(serve_connections(watched.env, local, &greet, 1));
  co_await watched.until_logged("address_in_use");
  squatter.close();
  Result<Stream> first = failure(std::errc::not_connected);
  while (!first) {
    co_await env.clock.sleep_for(20ms);
    first = co_await env.network.connect(local);
  }
  auto line = co_await first->read_line();
  CHECK(line == "hello");
  Stream second = co_await conformance::connect_or_throw(env, local);
  line = co_await second.read_line();
  CHECK(outcome(line) == "end_of_stream");
  CHECK(watched.text.contains("1 connections are open"));
  co_await cancel_and_join(scope);
}

Task<void> unblock(std::promise<void>* promise) {
  promise->set_value();
  co_return;
}
Task<void> block_a_worker(Env& env) {
  std::promise<void> promise;
  const auto wait = [future = promise.get_future().share()] { future.wait(); };
  const auto abandoned = co_await with_timeout(env.clock, 1ms, offload(env, wait));
  CHECK(outcome(abandoned) == "timed_out");
  Scope scope(env.executor);
  scope.spawn(unblock(&promise));
  const auto waited = co_await offload(env, wait);
  CHECK(outcome(waited) == "ok");
  co_await scope.join();
}

TEST_CASE("real: offloaded work does not block the loop") {
  conformance::run(conformance::Backend::real, block_a_worker);
}

Task<void> offload_many(Env& env, std::size_t* total) {
  for (std::size_t size = 0; size < 200; ++size) {
    const auto work = [size] { return std::string(size, 'x'); };
    co_await with_timeout(env.clock, 0s, offload(env, work));
    const auto text = co_await offload(env, work);
    *total += text.value_or("").size();
  }
}

TEST_CASE("real: several loops share the workers, and abandon some of their work") {
  RealOptions options;
  options.threads = 3;
  options.handle_signals = false;
  std::array<std::size_t, 3> totals{};
  RealWorld world(options);
  for (const unsigned loop : {0U, 1U, 2U}) {
    world.start(loop, [total = &totals.at(loop)](Env& env) { return offload_many(env, total); });
  }
  world.run();
  CHECK(totals[0] == 199 * 200 / 2);  // the other loops are canceled then
}

}  // namespace piccolo::service_test::parts
