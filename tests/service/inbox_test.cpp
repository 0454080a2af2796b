#include "piccolo/core/inbox.hpp"

#include <mutex>
#include <thread>

#include "piccolo/core/offload_options.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "support.hpp"

namespace piccolo::service_test::inboxes {

using Numbers = Inbox<std::pair<std::size_t, int>>;  // a sender, and its count
constexpr int per_sender = 300;

Task<void> send_as_task(Env& env, Numbers::Sender sender, std::size_t name) {
  for (int each = 0; each < per_sender; ++each) co_await sender.send(env, std::pair(name, each));
}

void send_as_thread(const Numbers::Sender& sender, std::size_t name) {
  for (int each = 0; each < per_sender; ++each) sender.send_blocking({name, each}).value();
}

Task<void> send_as_work(Env& env, Numbers::Sender sender, std::size_t name) {
  const auto work = [sender, name] { send_as_thread(sender, name); };
  co_await offload(env, work);
}

// A wait that times out takes no value.
Task<void> receive_in_order(Env& env, Numbers& inbox, std::size_t senders) {
  std::vector<int> next(senders);
  for (Duration timeout = 0s; std::ranges::min(next) < per_sender; timeout = 1min - timeout) {
    const auto got = co_await with_timeout(env.clock, timeout, inbox.receive(env));
    if (got || timeout > 0s) REQUIRE(got.value().second == next.at(got->first)++);
  }
}

BOTH_WORLDS("an inbox brings the values of tasks and offloaded work in order") {
  Numbers inbox(3);
  Scope scope(env.executor);
  scope.spawn(send_as_task(env, inbox.sender(), 0));
  scope.spawn(send_as_work(env, inbox.sender(), 1));
  co_await receive_in_order(env, inbox, 2);
  co_await scope.join();
}

BOTH_WORLDS("an inbox is bounded, and its senders outlive it") {
  auto inbox = std::make_unique<Inbox<std::unique_ptr<int>>>(1);
  const auto sender = inbox->sender();
  CHECK(sender.try_send(std::make_unique<int>(1)).has_value());
  CHECK(sender.try_send(nullptr).error() == std::errc::operation_would_block);
  const auto late = co_await with_timeout(env.clock, 1ms, sender.send(env, nullptr));
  CHECK(outcome(late) == "timed_out");
  inbox->close();
  auto got = co_await inbox->receive(env);
  CHECK(*got.value() == 1);
  got = co_await inbox->receive(env);
  CHECK(outcome(got) == "mailbox_closed");
  inbox.reset();
  CHECK(outcome(sender.send_blocking(nullptr)) == "mailbox_closed");
}

// The job sends to two inboxes, and closes the second one.
Task<void> blocked_job(Env& env) {
  Inbox<int> rows(2);
  Inbox<int> totals(2);
  const auto query = [&totals, to_rows = rows.sender(), to_totals = totals.sender()] {
    for (int row = 0; row < 3; ++row) to_rows.send_blocking(row).value();
    to_totals.send_blocking(3).value();
    totals.close();
  };
  const OffloadOptions must_run{.if_canceled = OffloadOptions::IfCanceled::run};
  const auto first = co_await with_timeout(
      env.clock, 300ms, race(env.executor, offload(env, query, must_run), totals.receive(env)));
  CHECK((!first || (first->index() == 0 ? !std::get<0>(*first) : !std::get<1>(*first))));
  for (int row = 0; row < 3; ++row) {
    const Result<int> got = co_await rows.receive(env);
    CHECK(got == row);
  }
  Result<int> total = co_await totals.receive(env);
  CHECK(total == 3);
  total = co_await totals.receive(env);
  CHECK(outcome(total) == "mailbox_closed");
}

BOTH_WORLDS("offloaded work that waits for room neither ends nor sends anything else") {
  co_await blocked_job(env);
}

// Sends the numbers from 0 until a send fails, and notes how many have succeeded.
Task<void> send_numbers(Env& env, std::vector<Inbox<int>::Sender> senders, int& accepted) {
  const auto work = [senders] {
    int number = 0;
    while (number < 50 &&
           senders.at(static_cast<std::size_t>(number) % senders.size()).send_blocking(number))
      ++number;
    return number;
  };
  const Result<int> sent = co_await offload(env, work);
  accepted = sent.value();
}

Task<std::vector<int>> receive_until_closed(Env& env, Inbox<int>& inbox) {
  std::vector<int> values;
  for (;;) {
    const Result<int> value = co_await inbox.receive(env);
    if (!value) co_return values;
    values.push_back(*value);
  }
}

BOTH_WORLDS("every value whose send has succeeded arrives, although the inboxes are closed early") {
  Inbox<int> even(2);
  Inbox<int> odd(2);
  int accepted = 0;
  Scope scope(env.executor);
  scope.spawn(send_numbers(env, {even.sender(), odd.sender()}, accepted));
  const Result<int> first = co_await even.receive(env);
  CHECK(first == 0);
  odd.close();
  const std::vector<int> odds = co_await receive_until_closed(env, odd);
  even.close();
  const std::vector<int> evens = co_await receive_until_closed(env, even);
  co_await scope.join();
  CHECK(std::ssize(odds) + std::ssize(evens) + 1 == accepted);
  CHECK((std::ranges::is_sorted(odds) && std::ranges::is_sorted(evens)));
}

// The jobs share a counter, so the order of their sends is known.
struct Counter {
  std::mutex mutex;
  int next = 0;
};

Task<void> send_counted(Env& env, Inbox<int>::Sender sender, std::shared_ptr<Counter> counter) {
  const auto work = [sender, counter] {
    const std::scoped_lock lock(counter->mutex);
    for (int each = 0; each < 20; ++each) sender.send_blocking(counter->next++).value();
  };
  co_await offload(env, work);
}

BOTH_WORLDS("values of several jobs arrive in the order in which they were sent") {
  Inbox<int> inbox(2);
  const auto counter = std::make_shared<Counter>();
  Scope scope(env.executor);
  for (int job = 0; job < 3; ++job) scope.spawn(send_counted(env, inbox.sender(), counter));
  for (int each = 0; each < 60; ++each) {
    const Result<int> got = co_await inbox.receive(env);
    CHECK(got == each);
  }
  co_await scope.join();
}

Task<void> send_then_close(Env& env, Inbox<int>::Sender rows, Inbox<int>& notes) {
  const auto work = [rows, &notes] {
    for (int row = 0; row < 3; ++row) rows.send_blocking(row).value();
    const Inbox<int>::Sender sender = notes.sender();
    const bool two_fit = sender.send_blocking(0) && sender.try_send(1);
    notes.close();
    return two_fit && !sender.send_blocking(2) && !sender.try_send(3);
  };
  const Result<bool> as_expected = co_await offload(env, work);
  CHECK(as_expected == true);
}

BOTH_WORLDS("work that has waited for room keeps the order of `try_send` and `close`") {
  Inbox<int> rows(1);
  Inbox<int> notes(4);
  Scope scope(env.executor);
  scope.spawn(send_then_close(env, rows.sender(), notes));
  for (int row = 0; row < 3; ++row) co_await rows.receive(env);
  const std::vector<int> received = co_await receive_until_closed(env, notes);
  CHECK(received == std::vector{0, 1});
  co_await scope.join();
}

BOTH_WORLDS("other senders go ahead of work that waits for room in another inbox") {
  Inbox<int> rows(1);
  Inbox<int> notes(4);
  Scope scope(env.executor);
  scope.spawn(send_then_close(env, rows.sender(), notes));
  for (int tick = 100; tick < 105; ++tick) {
    co_await env.clock.sleep_for(50ms);
    co_await notes.sender().send(env, tick);
    const Result<int> got = co_await notes.receive(env);
    CHECK(got == tick);
  }
  for (int row = 0; row < 3; ++row) co_await rows.receive(env);
  co_await scope.join();
}

struct Event {
  std::string text;
};

BOTH_WORLDS("an inbox carries a plain struct") {
  Inbox<Event> events(1);
  const Event event{std::string(100, 'x')};
  co_await events.sender().send(env, event);
  const auto next = co_await events.receive(env);
  CHECK(next.value().text == event.text);
}

TEST_CASE("real: other loops and threads send to an inbox") {
  RealOptions options;
  options.threads = 3;
  options.handle_signals = false;
  Numbers inbox(2);
  const std::jthread thread(send_as_thread, inbox.sender(), 0);
  RealWorld world(options);
  world.start(0, [&inbox](Env& env) { return receive_in_order(env, inbox, 3); });
  for (const unsigned loop : {1U, 2U})
    world.start(loop, [&inbox, loop](Env& env) { return send_as_task(env, inbox.sender(), loop); });
  world.run();
}

}  // namespace piccolo::service_test::inboxes
