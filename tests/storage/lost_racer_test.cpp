// Work in `with_grace` keeps its grace period, although a call that races with it has lost an outer
// race. Each kind of work here lets that outer race end as soon as the work has begun.

#include <chrono>
#include <span>
#include <utility>

#include "either_world.hpp"
#include "piccolo/core/inbox.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/offload.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/with_grace.hpp"

namespace piccolo::lost_racer {
namespace {

using namespace std::chrono_literals;

struct Shared {
  Mailbox<int> stop{1};
  Inbox<int> inbox{1};
  bool is_done = false;
};

Task<void> write_and_sync(Env& env, File& file, Shared& shared) {
  shared.stop.try_send(1);
  const Result<void> written = co_await file.append(std::as_bytes(std::span("text")));
  const Result<void> synced = co_await file.sync();
  const Result<void> slept = co_await env.clock.sleep_for(1ms);
  shared.is_done = written && synced && slept;
}

Task<void> run_job(Env& env, Shared& shared) {
  shared.stop.try_send(1);
  const auto job = [] {};
  const Result<void> finished = co_await offload(env, job);
  const Result<void> slept = co_await env.clock.sleep_for(1ms);
  shared.is_done = finished && slept;
}

// Has an effect first. Its `receive` is then behind that of the call that has lost.
Task<void> receive_too(Env& env, Shared& shared) {
  Mailbox<int> started(1);
  co_await started.send(1);
  co_await env.clock.sleep_for(1ms);
  shared.stop.try_send(1);
  co_await env.clock.sleep_for(1ms);
  shared.inbox.sender().try_send(7).value();
  const Result<int> value = co_await shared.inbox.receive(env);
  shared.is_done = value == 7;
}

Task<void> check_beside_lost_call(Env& env, Shared& shared, Task<void> work) {
  auto inner = race(env.executor, std::move(work), shared.inbox.receive(env));
  co_await race(env.executor, with_grace(env.clock, 1min, std::move(inner)), shared.stop.receive());
  CHECK(shared.is_done);
}

Task<void> file_case(Env& env) {
  Shared shared;
  Result<File> file = co_await env.storage.open("file", OpenMode::create);
  REQUIRE(file.has_value());
  co_await check_beside_lost_call(env, shared, write_and_sync(env, *file, shared));
}

Task<void> job_case(Env& env) {
  Shared shared;
  co_await check_beside_lost_call(env, shared, run_job(env, shared));
}

Task<void> inbox_case(Env& env) {
  Shared shared;
  co_await check_beside_lost_call(env, shared, receive_too(env, shared));
}

}  // namespace

TEST_CASE("a call that has lost does not cut short a file call beside it") {
  run_in_either_world(file_case);
}

TEST_CASE("a call that has lost does not cut short a job beside it") {
  run_in_either_world(job_case);
}

TEST_CASE("a call that has lost leaves its place in an inbox") { run_in_either_world(inbox_case); }

}  // namespace piccolo::lost_racer
