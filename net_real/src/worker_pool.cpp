#include "worker_pool.hpp"

#include <unistd.h>

#include <csignal>
#include <utility>

#include "handler_memory.hpp"

namespace piccolo::real {
namespace {

// Has the memory for the way back to a loop, so that the other thread never allocates.
struct WakeUp {
  explicit WakeUp(boost::asio::io_context& loop) noexcept : io(loop) {}
  virtual ~WakeUp() = default;
  WakeUp(const WakeUp&) = delete;
  WakeUp& operator=(const WakeUp&) = delete;

  virtual void arrived() noexcept = 0;  // on the loop's thread

  boost::asio::io_context& io;
  HandlerMemory memory;
};

struct Notification final : WakeUp {
  Notification(boost::asio::io_context& loop, std::shared_ptr<Changes> notified) noexcept
      : WakeUp(loop), changes(std::move(notified)) {}
  void arrived() noexcept override { changes->notify(); }

  std::shared_ptr<Changes> changes;
};

struct WakeUpHandler {
  using allocator_type = HandlerAllocator<void>;
  allocator_type get_allocator() const noexcept { return allocator_type(wake_up->memory); }
  void operator()() const noexcept { wake_up->arrived(); }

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

struct WorkerPool::Offloaded final : Entry, WakeUp {
  Offloaded(boost::asio::io_context& loop, const std::shared_ptr<detail::Job>& of) noexcept
      : Entry{of}, WakeUp(loop) {}
  void arrived() noexcept override { job->finish(); }
};

void WorkerPool::start(boost::asio::io_context& io, const std::shared_ptr<detail::Job>& job) {
  auto offloaded = std::make_shared<Offloaded>(io, job);
  const std::scoped_lock lock(mutex_);
  if (!threads_) {
    catch_write_signals();
    threads_.emplace(size_);
  }
  queue_.add(std::move(offloaded), size_, [this](std::shared_ptr<Entry> first) {
    boost::asio::post(*threads_,
                      [this, kept = std::move(first)]() mutable { work(std::move(kept)); });
  });
}

// The worker counts as free before the loop learns of the end, so that the next job finds it so. A
// dropped job also goes back to its loop, to be destroyed there.
void WorkerPool::work(std::shared_ptr<Entry> next) noexcept {
  while (next) {
    next->job->run();
    std::unique_lock lock(mutex_);
    auto done = std::static_pointer_cast<Offloaded>(std::exchange(next, queue_.next()));
    lock.unlock();
    post_wake_up(std::move(done));
  }
}

void WorkerPool::abandon(detail::Job& job) noexcept {
  const std::scoped_lock lock(mutex_);
  queue_.abandon(job);
}

void WorkerPool::stop() noexcept {
  {
    const std::scoped_lock lock(mutex_);
    queue_.clear();
  }
  threads_.reset();
}

std::function<void()> RealWorkers::waker_of(std::shared_ptr<Changes> changes) {
  return [wake_up = std::make_shared<Notification>(io_, std::move(changes))]() mutable {
    post_wake_up(std::move(wake_up));
  };
}

}  // namespace piccolo::real
