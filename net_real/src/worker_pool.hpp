#pragma once

// The threads of `offload`.

#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>

#include "boost_asio.hpp"
#include "piccolo/core/detail/job_queue.hpp"
#include "piccolo/core/detail/workers.hpp"

namespace piccolo::real {

// The loops of a world share it.
class WorkerPool {
 public:
  explicit WorkerPool(std::size_t size) noexcept : size_(size) {}

  // These may be called from any thread. The first job starts the threads.
  void start(boost::asio::io_context& io, const std::shared_ptr<detail::Job>& job);
  void abandon(detail::Job& job) noexcept;
  // Before the loops are destroyed: waits for the work that has begun, and drops the rest.
  void stop() noexcept;

 private:
  using Entry = detail::JobQueue::Entry;
  struct Offloaded;
  void work(std::shared_ptr<Entry> next) noexcept;

  const std::size_t size_;
  std::mutex mutex_;
  detail::JobQueue queue_;
  std::optional<boost::asio::thread_pool> threads_;
};

class RealWorkers final : public detail::Workers {
 public:
  RealWorkers(boost::asio::io_context& io, WorkerPool& pool) noexcept : io_(io), pool_(pool) {}

  void start(std::shared_ptr<detail::Job> job) override { pool_.start(io_, job); }
  void abandon(detail::Job& job) noexcept override { pool_.abandon(job); }
  std::function<void()> waker_of(std::shared_ptr<Changes> changes) override;
  detail::Reloads& ask_for_reloads() override {
    asked_for_reloads();
    return reloads;
  }

  detail::Reloads reloads;
  std::function<void()> asked_for_reloads;  // set by the world

 private:
  boost::asio::io_context& io_;
  WorkerPool& pool_;
};

}  // namespace piccolo::real
