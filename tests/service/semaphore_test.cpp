#include "piccolo/piccolo.hpp"
#include "support.hpp"

namespace piccolo::service_test::semaphores {

Task<void> add_slowly(Env& env, Mutex& mutex, int& total) {
  for (int each = 0; each < 5; ++each) {
    const Result<Mutex::Lock> lock = co_await mutex.lock();
    const int before = total;
    co_await env.clock.sleep_for(10us);
    total = before + 1;
  }
}

BOTH_WORLDS("a mutex keeps other tasks out while its holder waits") {
  Mutex mutex;
  int total = 0;
  Scope scope(env.executor);
  for (int each = 0; each < 4; ++each) scope.spawn(add_slowly(env, mutex, total));
  co_await scope.join();
  CHECK(total == 20);
  CHECK((!mutex.is_locked() && mutex.try_lock().has_value()));
}

Task<void> take(Semaphore& semaphore, std::size_t count, Flag& has_begun, std::string& order) {
  has_begun.set();
  const Result<Semaphore::Permit> permit = co_await semaphore.acquire(count);
  order += permit ? std::to_string(count) : "-";
}

// A timer only fires when no task is ready, so the new one is in the line afterwards.
Task<void> queue_up(Env& env, Scope& scope, Semaphore& semaphore, std::size_t count,
                    std::string& order) {
  Flag has_begun;
  scope.spawn(take(semaphore, count, has_begun, order));
  co_await has_begun.wait();
  co_await env.clock.sleep_for(1us);
}

BOTH_WORLDS("a semaphore serves in order, and a canceled waiter lets the next one pass") {
  Semaphore semaphore(3);
  Semaphore::Permit held = semaphore.try_acquire(2).value();
  std::string order;
  Scope impatient(env.executor);
  Scope patient(env.executor);
  co_await queue_up(env, impatient, semaphore, 2, order);
  co_await queue_up(env, patient, semaphore, 1, order);
  co_await queue_up(env, patient, semaphore, 3, order);
  CHECK((order.empty() && semaphore.available() == 1 && !semaphore.try_acquire()));
  co_await cancel_and_join(impatient);
  held.release();
  co_await patient.join();
  CHECK((order == "-13" || order == "1-3"));
  const auto too_many = co_await semaphore.acquire(4);
  CHECK(outcome(too_many) == "invalid_argument");
  CHECK(semaphore.available() == 3);
}

BOTH_WORLDS("a task that is destroyed just as its turn comes gives its permits back") {
  auto semaphore = std::make_unique<Semaphore>(1);
  Semaphore::Permit held = semaphore->try_acquire().value();
  std::string order;
  {
    Scope scope(env.executor);
    co_await queue_up(env, scope, *semaphore, 1, order);
    held.release();
    CHECK(semaphore->available() == 0);
  }
  held = semaphore->try_acquire().value();
  semaphore.reset();  // the permit may outlive it
  CHECK(order.empty());
}

}  // namespace piccolo::service_test::semaphores
