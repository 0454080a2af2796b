#include "worker_pool.hpp"

#include <unistd.h>

#include <csignal>
#include <utility>

#include "handler_memory.hpp"

namespace piccolo::real {
namespace {

// Has the memory for the way back to a loop, so that the other thread never allocates.
struct WakeUp {
  WakeUp(boost::asio::io_context& loop, std::shared_ptr<Changes> notified) noexcept
      : io(loop), changes(std::move(notified)) {}

  boost::asio::io_context& io;
  std::shared_ptr<Changes> changes;
  HandlerMemory memory;
};

struct WakeUpHandler {
  using allocator_type = HandlerAllocator<void>;
  allocator_type get_allocator() const noexcept { return allocator_type(wake_up->memory); }
  void operator()() const noexcept { wake_up->changes->notify(); }

  std::shared_ptr<WakeUp> wake_up;
};

void post_wake_up(std::shared_ptr<WakeUp> wake_up) {
  boost::asio::io_context& io = wake_up->io;
  boost::asio::post(io, WakeUpHandler{std::move(wake_up)});
}

void ignore_off_main_thread(int number) {
  if (::gettid() != ::getpid()) return;
  static_cast<void>(::signal(number, SIG_DFL));
  static_cast<void>(::raise(number));
}

// Makes a worker's failed write an error instead of the end of the process. A program that it
// starts would inherit a blocked or ignored signal, but does not inherit a handler.
void catch_write_signals() noexcept {
  for (const int number : {SIGPIPE, SIGXFSZ}) {
    struct sigaction action{};
    if (::sigaction(number, nullptr, &action) != 0 || action.sa_handler != SIG_DFL) continue;
    static_cast<void>(::signal(number, &ignore_off_main_thread));
  }
}

}  // namespace

struct WorkerPool::Offloaded : WakeUp {
  Offloaded(boost::asio::io_context& loop, const std::shared_ptr<detail::Job>& of) noexcept
      : WakeUp(loop, {of, &of->finished}), job(*of) {}

  detail::Job& job;  // `changes` owns it
};

void WorkerPool::start(boost::asio::io_context& io, const std::shared_ptr<detail::Job>& job) {
  auto offloaded = std::make_shared<Offloaded>(io, job);
  const std::scoped_lock lock(mutex_);
  if (!threads_) {
    catch_write_signals();
    threads_.emplace(size_);
  }
  queue_.add(*job, std::move(offloaded), size_, [this](std::shared_ptr<Offloaded> first) {
    boost::asio::post(*threads_,
                      [this, kept = std::move(first)]() mutable { work(std::move(kept)); });
  });
}

// The worker counts as free before the loop learns of the end, so that the next job finds it so.
void WorkerPool::work(std::shared_ptr<Offloaded> next) noexcept {
  while (next) {
    next->job.run();
    std::unique_lock lock(mutex_);
    std::shared_ptr<Offloaded> done = std::exchange(next, queue_.next());
    lock.unlock();
    post_wake_up(std::move(done));
  }
}

void WorkerPool::abandon(const detail::Job& job) noexcept {
  const std::scoped_lock lock(mutex_);
  queue_.abandon(job);
}

std::function<void()> RealWorkers::waker_of(std::shared_ptr<Changes> changes) {
  return [wake_up = std::make_shared<WakeUp>(io_, std::move(changes))]() mutable {
    post_wake_up(std::move(wake_up));
  };
}

}  // namespace piccolo::real
