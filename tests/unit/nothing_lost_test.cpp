// Whatever a single call has consumed reaches its caller, or stays where it was. These cases
// complete several operations before any task runs, as a busy event loop does.

#include <array>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "catch.hpp"
#include "fake_stream.hpp"
#include "manual_world.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/semaphore.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::test::nothing_lost {
namespace {

using namespace std::chrono_literals;

// Starts the task, lets `meanwhile` happen while no task runs, and returns the task's result.
template <class T, class Action>
T run_late(ManualWorld& world, Task<T> task, const Action& meanwhile) {
  std::optional<T> result;
  world.spawn(test::detail::keep_result(std::move(task), &result));
  world.settle();
  meanwhile();
  world.drain();
  REQUIRE(result.has_value());
  return std::move(*result);
}

void fire_all_timers(ManualWorld& world) {
  while (world.clock.armed() > 0) world.clock.fire_next();
}

// Calls `test` with worlds that have many orders of tasks.
template <class Test>
void in_any_order(const Test& test) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    ManualWorld world(seed == 0 ? ReadyOrder::fifo : ReadyOrder::random, seed);
    test(world);
  }
}

Task<int> next_or_zero(Mailbox<int>& box) {
  const Result<int> value = co_await box.receive();
  co_return value.value_or(0);
}

Task<void> pass_on(Mailbox<int>& from, Mailbox<int>& to) {
  for (;;) {
    const Result<int> value = co_await from.receive();
    if (!value) co_return;
    co_await to.send(*value);
  }
}

Task<Result<void>> retry_forever(Clock& clock) {
  for (;;) {
    co_await with_timeout(clock, 2s, clock.sleep_for(1h));
    const Result<void> slept = co_await clock.sleep_for(10ms);
    if (!slept) co_return slept;
  }
}

Task<void> say_goodbye(Clock& clock, Mailbox<int>& box) {
  co_await clock.sleep_for(1h);
  co_await with_grace(clock, 1s, box.send(9));
}

Task<Result<int>> next_of_either(Mailbox<int>& first, Mailbox<int>& second) {
  Result<int> value = co_await first.receive();
  if (!value) value = co_await second.receive();
  co_return value;
}

Task<Result<int>> next_after_end(Stream& stream, bool reads_line, Mailbox<int>& box) {
  if (reads_line) {
    const Result<std::string> line = co_await stream.read_line();
    CHECK(line.error() == Errc::end_of_stream);
  } else {
    std::array<std::byte, 4> buffer{};
    const Result<void> filled = co_await read_exactly(stream, buffer);
    CHECK(filled.error() == Errc::end_of_stream);
  }
  co_return co_await box.receive();
}

Task<Result<int>> next_after(Clock& clock, Duration delay, Mailbox<int>& box) {
  co_await clock.sleep_for(delay);
  co_return co_await box.receive();
}

Task<void> send_two(Mailbox<int>& box) {
  co_await box.send(2);
  co_await box.send(3);
}

// Has an effect, waits for a second, and then needs the mutex.
Task<void> send_and_lock(Clock& clock, Mailbox<int>& box, Mutex& mutex) {
  co_await box.send(1);
  co_await clock.sleep_for(1s);
  const auto guard = co_await mutex.lock();
  if (guard) box.try_send(2);
}

Task<void> send_and_sleep(Clock& clock, Mailbox<int>& box) {
  co_await box.send(1);
  co_await clock.sleep_for(1s);
}

Task<void> flush_when_canceled(Clock& clock, Mailbox<int>& box) {
  co_await clock.sleep_for(1h);
  co_await with_grace(clock, 1h, send_two(box));
}

Task<void> throw_at_value(Mailbox<int>& box) {
  co_await box.receive();
  throw std::runtime_error("a value");
}

Task<bool> race_throws(ManualWorld& world, Mailbox<int>& first, Mailbox<int>& second) {
  try {
    co_await race(world.executor, throw_at_value(first),
                  with_grace(world.clock, 1h, second.receive()));
  } catch (const std::runtime_error&) {
    co_return true;
  }
  co_return false;
}

Task<void> count_wake_up(Changes& changes, int& count) {
  const Result<void> woken = co_await changes.wait();
  if (woken) ++count;
}

// These two are the examples of docs/guide/cancellation.md.
struct Desk {
  std::vector<int> orders;
  int idle_seconds = 0;
};

Task<void> take_orders(Executor& executor, Clock& clock, Mailbox<int>& orders, Desk& desk) {
  for (;;) {
    const auto next = co_await race(executor, orders.receive(), clock.sleep_for(1s));
    if (next.index() == 0 && std::get<0>(next)) {
      desk.orders.push_back(*std::get<0>(next));
    } else if (next.index() == 1 && std::get<1>(next)) {
      ++desk.idle_seconds;
    } else {
      co_return;  // the mailbox is closed, or this task is canceled
    }
  }
}

Task<void> forward(Mailbox<int>& from, Mailbox<int>& to, std::optional<int>& pending) {
  if (!pending) {
    const Result<int> value = co_await from.receive();
    if (!value) co_return;
    pending = *value;
  }
  const Result<void> sent = co_await to.send(*pending);
  if (sent) pending.reset();
}

TEST_CASE("race: a loop over a mailbox and a timer gets every value") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> orders(1);
    Desk desk;
    world.spawn(take_orders(world.executor, world.clock, orders, desk));
    world.run_for(1500ms);
    for (const int order : {1, 2, 3}) {
      fire_all_timers(world);
      orders.try_send(order);
      world.settle();
    }
    orders.close();
    world.drain();
    CHECK(desk.orders == std::vector{1, 2, 3});
    CHECK(desk.idle_seconds == 1);
  });
}

TEST_CASE("race: a racer of several steps can record its effect in a variable") {
  ManualWorld world;
  Mailbox<int> from(1);
  Mailbox<int> full(1);
  std::optional<int> pending;
  from.try_send(7);
  full.try_send(0);
  const auto won =
      world.run(race(world.executor, forward(from, full, pending), world.clock.sleep_for(1s)));
  CHECK(won.index() == 1);
  CHECK(pending == 7);
}

TEST_CASE("race: a value that has left its mailbox wins over a timer that is due as well") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> box(1);
    const auto won =
        run_late(world, race(world.executor, world.clock.sleep_for(1s), next_or_zero(box)), [&] {
          fire_all_timers(world);
          box.try_send(7);
        });
    CHECK(std::get<1>(won) == 7);
  });
}

TEST_CASE("race: of two mailboxes that get a value, the second one keeps it") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> first(1);
    Mailbox<int> second(1);
    const auto won = run_late(world, race(world.executor, second.receive(), first.receive()), [&] {
      first.try_send(1);
      second.try_send(2);
    });
    CHECK(std::get<1>(won) == 1);
    CHECK(second.size() == 1);
  });
}

TEST_CASE("race: of calls that could all complete at once, only one does") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> full(1);
    Mailbox<int> empty(1);
    Mutex mutex;
    FakeStream backend;
    Stream stream(backend);
    full.try_send(1);
    backend.arrive("line\n");
    const auto won =
        world.run(race(world.executor, full.receive(), empty.send(2), mutex.lock(),
                       race(world.executor, stream.read_line(), stream.write_line("hello"))));
    const std::size_t winner = won.index() < 3 ? won.index() : 3 + std::get<3>(won).index();
    CHECK((full.size() == 0) == (winner == 0));
    CHECK((empty.size() == 1) == (winner == 1));
    CHECK(mutex.is_locked() == (winner == 2));
    CHECK(world.run(with_timeout(world.clock, 1s, stream.read_line())).has_value() ==
          (winner != 3));
    CHECK(backend.written.empty() == (winner != 4));
  });
}

TEST_CASE("race: a send does not meet a receive of the same race") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> box(1);
    CHECK(world.run(race(world.executor, box.receive(), box.send(1))).index() == 1);
    CHECK(box.size() == 1);
  });
}

TEST_CASE("race: a call that was held back goes on when the other racer takes another step") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> from(1);
    Mailbox<int> to(1);
    Mailbox<int> stop(1);
    const auto won = run_late(world, race(world.executor, pass_on(from, to), stop.receive()), [&] {
      from.try_send(1);
      stop.try_send(2);
      stop.close();
    });
    CHECK(std::get<1>(won) == 2);
  });
}

TEST_CASE("race: the notification of `notify_one` reaches a task that goes on") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> box(1);
    Changes changes;
    int others = 0;
    run_late(world, race(world.executor, changes.wait(), box.receive()), [&] {
      world.spawn(count_wake_up(changes, others));
      world.settle();
      box.try_send(1);
      changes.notify_one();
    });
    CHECK(others == 1);
  });
}

TEST_CASE("race: a loser can clean up in `with_grace`, but begins nothing there") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> stop(1);
    Mailbox<int> farewells(1);
    Mailbox<int> other(1);
    const auto won =
        run_late(world,
                 race(world.executor, stop.receive(), say_goodbye(world.clock, farewells),
                      with_grace(world.clock, 1s, other.receive())),
                 [&] {
                   stop.try_send(1);
                   world.settle();
                   other.try_send(2);
                 });
    CHECK(won.index() == 0);
    CHECK(farewells.size() == 1);
    CHECK(other.size() == 1);
    CHECK(world.elapsed() == 0s);
  });
}

TEST_CASE("race: a single call beside a loop keeps its value if an outer racer wins") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> inner(1);
    Mailbox<int> outer(1);
    Mailbox<int> from(1);
    Mailbox<int> to(1);
    from.try_send(0);
    auto nested = race(world.executor, inner.receive(), pass_on(from, to));
    const auto won = run_late(world, race(world.executor, std::move(nested), outer.receive()), [&] {
      outer.try_send(2);
      inner.try_send(1);
    });
    CHECK(std::get<1>(won) == 2);
    CHECK(inner.size() == 1);
  });
}

TEST_CASE("race: a single call in `with_grace` beside a loop keeps its value too") {
  for (const Duration delay : {0s, 1s}) {  // after the delay, the loop has ended already
    in_any_order([&](ManualWorld& world) {
      Mailbox<int> inner(1);
      Mailbox<int> outer(1);
      Mailbox<int> from(1);
      Mailbox<int> to(1);
      from.try_send(0);
      auto nested =
          race(world.executor, with_grace(world.clock, 1h, next_after(world.clock, delay, inner)),
               pass_on(from, to));
      run_late(world, race(world.executor, std::move(nested), outer.receive()), [&] {
        outer.try_send(2);
        inner.try_send(1);
      });
      CHECK(outer.size() == 0);
      CHECK(inner.size() == 1);
      CHECK(world.elapsed() == delay);
    });
  }
}

TEST_CASE("race: work in `with_grace` is finished although a call beside it has lost") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> orders(1);
    Mailbox<int> abort(1);
    Mailbox<int> stop(1);
    std::optional<int> first;
    auto flush =
        with_grace(world.clock, 1h, race(world.executor, send_two(orders), abort.receive()));
    run_late(world, race(world.executor, std::move(flush), stop.receive()), [&] {
      stop.try_send(1);
      world.settle();
      abort.try_send(1);
      world.settle();
      world.spawn(test::detail::keep_result(next_or_zero(orders), &first));
    });
    CHECK(first == 2);
    CHECK(orders.size() == 1);
    CHECK(abort.size() == 1);
    CHECK(world.elapsed() == 0s);
  });
}

TEST_CASE("race: a `lock` that has lost does not keep the mutex from the work beside it") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> orders(2);
    Mailbox<int> stop(1);
    Mutex mutex;
    auto guard = mutex.try_lock();
    auto work = send_and_lock(world.clock, orders, mutex);
    auto flush = with_grace(world.clock, 1h, race(world.executor, std::move(work), mutex.lock()));
    run_late(world, race(world.executor, std::move(flush), stop.receive()), [&] {
      stop.try_send(1);
      world.settle();
      guard.reset();
    });
    CHECK(orders.size() == 2);
    CHECK(world.elapsed() == 1s);
  });
}

TEST_CASE("race: a call that has lost ends with the work beside it") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> orders(1);
    Mailbox<int> abort(1);
    Mailbox<int> stop(1);
    auto inner = race(world.executor, send_and_sleep(world.clock, orders),
                      with_grace(world.clock, 1h, abort.receive()));
    auto flush = with_grace(world.clock, 1h, std::move(inner));
    run_late(world, race(world.executor, std::move(flush), stop.receive()),
             [&] { stop.try_send(1); });
    CHECK(world.elapsed() == 1s);
  });
}

TEST_CASE("race: a loop with a race of its own goes on while another racer cleans up") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> orders(1);
    Mailbox<int> stop(1);
    Desk desk;
    orders.try_send(1);
    auto producer = race(world.executor, stop.receive(), flush_when_canceled(world.clock, orders));
    run_late(world,
             race(world.executor, take_orders(world.executor, world.clock, orders, desk),
                  std::move(producer)),
             [&] { stop.try_send(1); });
    if (orders.size() > 0) desk.orders.push_back(world.run(next_or_zero(orders)));
    CHECK(desk.orders == std::vector{1, 2, 3});
    CHECK(world.elapsed() == 0s);
  });
}

TEST_CASE("race: the loser of an outer race can clean up too") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> stop(1);
    Mailbox<int> farewells(1);
    auto nested =
        race(world.executor, say_goodbye(world.clock, farewells), world.clock.sleep_for(2h));
    run_late(world, race(world.executor, std::move(nested), stop.receive()),
             [&] { stop.try_send(1); });
    CHECK(farewells.size() == 1);
  });
}

TEST_CASE("race: a call that has failed is no step of a task") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> closed(1);
    Mailbox<int> open(1);
    Mailbox<int> other(1);
    closed.close();
    const auto won =
        run_late(world, race(world.executor, next_of_either(closed, open), other.receive()), [&] {
          other.try_send(2);
          open.try_send(1);
        });
    CHECK(std::get<1>(won) == 2);
    CHECK(open.size() == 1);
  });
}

TEST_CASE("race: a read that has failed at the end of a stream is no step of a task") {
  for (const bool reads_line : {true, false}) {
    in_any_order([&](ManualWorld& world) {
      FakeStream backend;
      Stream stream(backend);
      Mailbox<int> open(1);
      Mailbox<int> other(1);
      backend.end();
      run_late(world,
               race(world.executor, next_after_end(stream, reads_line, open), other.receive()),
               [&] {
                 other.try_send(2);
                 open.try_send(1);
               });
      CHECK(other.size() == 0);
      CHECK(open.size() == 1);
    });
  }
}

TEST_CASE("race: a racer that throws does not leave the others waiting") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> first(1);
    Mailbox<int> second(1);
    CHECK(run_late(world, race_throws(world, first, second), [&] {
      first.try_send(1);
      second.try_send(2);
    }));
    CHECK(second.size() == 1);
    CHECK(world.elapsed() == 0s);
  });
}

TEST_CASE("with_timeout: a task without a Result keeps its value if no operation was canceled") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> box(1);
    Mailbox<int> idle(1);
    const auto late = [&] {
      box.try_send(7);
      fire_all_timers(world);
    };
    CHECK(run_late(world, with_timeout(world.clock, 1s, next_or_zero(box)), late) == 7);
    const auto won = run_late(
        world, with_timeout(world.clock, 1s, race(world.executor, idle.receive(), box.receive())),
        late);
    CHECK(std::get<1>(won.value()) == 7);
  });
}

TEST_CASE("with_timeout: a race fails as a whole if the deadline has canceled its winner") {
  in_any_order([](ManualWorld& world) {
    Mailbox<int> box(1);
    const auto won = world.run(
        with_timeout(world.clock, 1s, race(world.executor, box.receive(), box.receive())));
    CHECK(won.error() == std::errc::timed_out);
  });
}

TEST_CASE("with_timeout: it gives timed_out if an inner deadline is due at the same time") {
  ManualWorld world;
  const Result<void> result =
      run_late(world, with_timeout(world.clock, 3s, retry_forever(world.clock)),
               [&] { fire_all_timers(world); });
  CHECK(result.error() == std::errc::timed_out);
}

TEST_CASE("with_timeout: the longest duration of any unit is no limit") {
  ManualWorld world;
  CHECK(
      world.run(with_timeout(world.clock, std::chrono::seconds::max(), world.clock.sleep_for(1h))));
  CHECK(world.run(with_timeout(world.clock, std::chrono::years::max(), world.clock.sleep_for(1h))));
  CHECK(world.clock.sleep_for(std::chrono::hours::max()).at == TimePoint::max());
  CHECK(SaturatedDuration(std::chrono::duration<std::uint64_t>::max()) == Duration::max());
  CHECK(SaturatedDuration(std::chrono::milliseconds::min()) == Duration::min());
}

TEST_CASE("read_exactly: after a timeout, the bytes that had arrived are still in the stream") {
  ManualWorld world;
  FakeStream backend;
  Stream stream(backend);
  std::array<std::byte, 4> buffer{};
  backend.arrive("ab");
  CHECK(world.run(with_timeout(world.clock, 1s, read_exactly(stream, buffer))).error() ==
        std::errc::timed_out);
  backend.arrive("cd\n");
  CHECK(world.run(stream.read_line()) == "abcd");
}

}  // namespace
}  // namespace piccolo::test::nothing_lost
