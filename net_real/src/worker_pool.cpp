#include "worker_pool.hpp"

#include <utility>

#include "handler_memory.hpp"
#include "signals_blocked.hpp"

namespace piccolo::real {
namespace {

// Has the memory for the way back, so that a worker never allocates.
struct Offloaded {
  std::shared_ptr<detail::Job> job;
  HandlerMemory memory;
};

struct OffloadDone {
  using allocator_type = HandlerAllocator<void>;
  allocator_type get_allocator() const noexcept { return allocator_type(offloaded->memory); }
  void operator()() const noexcept { offloaded->job->finished.notify(); }

  std::shared_ptr<Offloaded> offloaded;
};

}  // namespace

boost::asio::thread_pool& WorkerPool::threads() {
  const std::scoped_lock lock(mutex_);
  if (threads_) return *threads_;
  const SignalsBlocked blocked;
  return threads_.emplace(size_);
}

void RealWorkers::start(std::shared_ptr<detail::Job> job) {
  auto offloaded = std::make_shared<Offloaded>();
  offloaded->job = std::move(job);
  boost::asio::post(pool_.threads(), [&io = io_, offloaded = std::move(offloaded)]() mutable {
    offloaded->job->run();
    boost::asio::post(io, OffloadDone{std::move(offloaded)});
  });
}

}  // namespace piccolo::real
