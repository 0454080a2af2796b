#pragma once

// What an environment implements for `offload`, `Inbox`, `ReloadSignal` and sets of peers.

#include <atomic>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::detail {

class JobOperation;

class Job {
 public:
  Job() = default;
  virtual ~Job() = default;
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // Once, on any thread. Returns false, and does nothing, if the job has been dropped.
  bool run() noexcept {
    if (is_dropped) return false;
    try {
      call();
    } catch (...) {
      exception = std::current_exception();
    }
    return true;
  }
  // Wakes the caller, if it still waits. Only for the thread of the environment.
  void finish() noexcept;

  // What becomes of the job if its caller gives up before it has started.
  enum class IfCanceled : std::uint8_t {
    drop,  // it never runs
    run,   // it still runs, in order, so the queue has no limit
  };

  IfCanceled if_canceled = IfCanceled::drop;
  std::atomic<bool> is_dropped = false;  // NOLINT(det-thread): real workers read it
  std::exception_ptr exception;
  JobOperation* waiting = nullptr;  // only for the thread of the environment
  std::uint64_t ticket = 0;         // its place in the `JobQueue`
  TimePoint queued_at;

 private:
  virtual void call() = 0;
};

struct PeerConnection;  // in peer_connection.hpp

struct Reloads {
  void add_one() noexcept {
    ++count;
    arrived.notify();
  }

  std::uint64_t count = 0;
  Changes arrived;
};

class Workers {
 public:
  // Runs the job, and calls its `finish` in a later event.
  virtual void start(std::shared_ptr<Job> job) = 0;
  // Nobody waits for the job any more, so its `if_canceled` applies.
  virtual void abandon(Job& job) noexcept = 0;
  // Returns a function that notifies `changes` in a later event. Any thread may call it, once, and
  // only while this environment exists.
  virtual std::function<void()> waker_of(std::shared_ptr<Changes> changes) = 0;
  // From now on, SIGHUP is counted there, and does not stop the program.
  virtual Reloads& ask_for_reloads() = 0;
  // For `Simulation::peers_meet_again`: the connection of a peer that has joined.
  virtual void peer_joined(const PeerConnection& /*connection*/) {}
  virtual void peer_lost(const PeerConnection& /*connection*/) noexcept {}

 protected:
  ~Workers() = default;
};

}  // namespace piccolo::detail
