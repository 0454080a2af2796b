#pragma once

// The part of a real world that runs on one thread: an io_context, an executor, and the environment
// of the node code.

#include <exception>
#include <mutex>
#include <string>
#include <vector>

#include "boost_asio.hpp"
#include "logged_failures.hpp"
#include "loop_context.hpp"
#include "piccolo/core/detail/lasting_closers.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "real_clock.hpp"
#include "real_network.hpp"
#include "real_storage.hpp"
#include "slow_tasks.hpp"
#include "spd_logger.hpp"
#include "worker_pool.hpp"

namespace piccolo::real {

class Loop {
 public:
  // When a loop ends if it is not canceled: `idle`, after its last program; `canceled`, never.
  enum class Until : std::uint8_t { idle, canceled };

  Loop(const std::string& name, const RealOptions& options, const LogSink& sink, PortTable& ports,
       Resolver& resolver, DataFolder* folder, WorkerPool& pool, std::uint64_t seed);
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  Env& env() noexcept { return env_; }
  boost::asio::io_context& io() noexcept { return io_; }
  RealNetwork& network() noexcept { return network_; }
  RealWorkers& workers() noexcept { return workers_; }

  // These may be called from any thread:
  void start(RealWorld::Program program);
  void cancel();  // cancels the programs; the loop ends after them
  void halt();    // ends the loop at once and destroys the programs
  void wake();

  // On the loop's thread. Returns the exception of a program, or null.
  std::exception_ptr run(Until until) noexcept;
  // After a run: lets the graceful closes of TLS streams finish, until their time is up or the loop
  // is halted. With `may_wait` false, it closes those streams at once.
  void finish_closes(bool may_wait) noexcept;
  // Only between runs: handles one event, for example a signal or a call of `wake`.
  void wait_for_event() { io_.run_one(); }
  // Only between runs: the loop is no longer canceled or halted.
  void reset() noexcept;

 private:
  struct Inbox {
    std::vector<RealWorld::Program> programs;
    bool cancel = false;
    bool halt = false;
  };

  void take_inbox();
  bool finished(Until until);
  void turn(Until until);
  bool is_asked_to_halt();

  Executor executor_;
  // Destroyed after the members below, because their handlers are still stored in it.
  LoopContext io_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
  RealClock clock_;
  RealNetwork network_;
  RealStorage storage_;
  Random random_;
  SpdLogger logger_;
  LoggedFailures failures_;
  SlowTasks slow_tasks_;
  RealWorkers workers_;
  Env env_;
  detail::LastingClosers closers_{env_};
  Scope* programs_ = nullptr;  // while `run` is running
  bool canceled_ = false;
  bool halted_ = false;

  std::mutex mutex_;
  Inbox inbox_;  // guarded by mutex_
};

}  // namespace piccolo::real
