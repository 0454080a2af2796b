#pragma once

// The threads of `offload`.

#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>

#include "boost_asio.hpp"
#include "piccolo/core/detail/workers.hpp"

namespace piccolo::real {

// The loops of a world share it.
class WorkerPool {
 public:
  explicit WorkerPool(std::size_t size) noexcept : size_(size) {}

  // May be called from any thread. The first call starts the threads.
  boost::asio::thread_pool& threads();
  // Before the loops are destroyed: waits for the work that has begun, and drops the rest.
  void stop() noexcept { threads_.reset(); }

 private:
  const std::size_t size_;
  std::mutex mutex_;
  std::optional<boost::asio::thread_pool> threads_;
};

class RealWorkers final : public detail::Workers {
 public:
  RealWorkers(boost::asio::io_context& io, WorkerPool& pool) noexcept : io_(io), pool_(pool) {}

  void start(std::shared_ptr<detail::Job> job) override;

 private:
  boost::asio::io_context& io_;
  WorkerPool& pool_;
};

}  // namespace piccolo::real
