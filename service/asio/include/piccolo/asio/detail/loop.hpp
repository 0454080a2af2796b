#pragma once

// The part of the bridge that needs no Boost: a queue of completion handlers.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <memory>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/detail/node_clock.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::bridge::detail {

class BlockingCalls;
class Completion;
class Loop;

// Its place among the operations of one I/O object, oldest first.
template <class T>
struct Link {
  T* operation;
  Link* previous = nullptr;
  Link* next = nullptr;
};

// Whether this thread is running an ordinary `io_context`. Set by each file with Asio.
extern bool (*is_in_real_context)() noexcept;  // NOLINT(det-static): always the same function

// For a cancellation slot of Asio, which may live longer or shorter than the operation.
class Canceler {
 public:
  explicit Canceler(Completion& of) noexcept;
  ~Canceler();
  Canceler(const Canceler&) = delete;
  Canceler& operator=(const Canceler&) = delete;

  template <class Type>
  void operator()(Type type) noexcept {
    if (type != Type::none) cancel();
  }

 private:
  friend class Completion;
  void cancel() noexcept;

  Completion* completion_;
};

// An operation of Asio with its handler. Its loop owns it. It can own its I/O object, for example
// in the frame of a coroutine, so it must detach itself from that when it is destroyed.
class Completion {
 public:
  explicit Completion(Loop& loop) noexcept;
  virtual ~Completion();
  Completion(const Completion&) = delete;
  Completion& operator=(const Completion&) = delete;

  // Queues the call of the handler.
  void finish(std::error_code result = {}, std::size_t number = 0) noexcept;
  // Finishes it soon, if it is not finished.
  virtual void cancel() noexcept {}
  // Destroys this, and then calls the handler.
  virtual void complete() = 0;

  const std::error_code& error() const noexcept { return error_; }
  std::size_t value() const noexcept { return value_; }  // bytes, or a signal

  static void* operator new(std::size_t size) { return block_pool::allocate(size); }
  static void operator delete(void* memory, std::size_t size) noexcept {
    block_pool::deallocate(memory, size);
  }

  Completion* previous = nullptr;
  Completion* next = nullptr;

 protected:
  // Before the handler is destroyed: nothing refers to this any more.
  virtual void detach() noexcept {}

  Loop& loop_;
  std::error_code error_;
  std::size_t value_ = 0;

 private:
  friend class Canceler;
  Canceler* canceler_ = nullptr;
  bool is_finished_ = false;
};

// A call of `Context::run` that has work to wait for.
struct Run {
  Run() = default;
  virtual ~Run() = default;
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;
  virtual void cancel() = 0;

  bool has_ended = false;
  Changes changed;
};

// The state of a socket, resolver or signal set. A cycle of pointers can keep it alive for longer
// than its loop, which then releases it.
class IoObject {
 public:
  explicit IoObject(Loop& in) noexcept;
  virtual ~IoObject();
  IoObject(const IoObject&) = delete;
  IoObject& operator=(const IoObject&) = delete;

  // Finishes the operations whose results the `Env` has.
  virtual void collect() noexcept {}
  // Lets go of all that belongs to the loop or the `Env`.
  virtual void release() noexcept = 0;
  // The node is to stop. True if this tells the program.
  virtual bool signal_stop() noexcept { return false; }

  Loop& loop;
  IoObject* previous = nullptr;
  IoObject* next = nullptr;

 private:
  friend class Loop;
  bool is_released_ = false;
};

// Asio's objects stay usable after a move.
template <class State>
class LazyState {
 public:
  explicit LazyState(Loop& in) noexcept : loop_(&in) {}

  Loop& loop() const noexcept { return *loop_; }
  bool has_state() const noexcept { return state_ != nullptr; }
  State& state() {
    if (!state_) state_ = std::make_unique<State>(*loop_);
    return *state_;
  }

 private:
  Loop* loop_;
  std::unique_ptr<State> state_;
};

class Loop {
 public:
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  // Calls handlers until `run` has ended. A cancellation is passed on to it. Without `run`,
  // until it is canceled, or else has no work. Rethrows the exception of a handler.
  Task<void> call_handlers(std::shared_ptr<Run> run, bool ends_without_work = false);
  void fail(std::exception_ptr exception) noexcept;
  // Before the services of the context shut down: ends the thread of `watch_reactor`, and clears.
  void close() noexcept;
  // Destroys all handlers without calling them.
  void clear() noexcept;
  const IoObject* first_object() const noexcept { return objects_.front(); }
  // The loop whose handler this thread is calling, or null.
  static Loop* current() noexcept;

  // Whether Asio's own reactor may serve what an `Env` does not have, such as Unix sockets. That is
  // so in production, but not in a simulation.
  bool allows_reactor() const noexcept {
    return simulated_clock == nullptr && env.workers != nullptr;
  }

  // Throw `logic_error`, and also `fail` with it, because a detached coroutine would swallow it.
  [[noreturn]] void refuse(std::string_view action, std::string_view cure);
  [[noreturn]] void refuse_blocking(std::string_view operation);

  // Handlers only take error codes, so the current exception, which is that of a task, becomes one.
  std::error_code store_exception();
  void rethrow_if_stored(const std::error_code& error);
  // Once no task runs the loop, no coroutine can end with such a code any more.
  void rethrow_if_ignored();

  Env& env;
  const piccolo::Clock* const simulated_clock = piccolo::detail::NodeClock::current();  // or null
  piccolo::detail::FiberSet fibers;
  std::function<std::uint32_t()> masks;  // for WebSocket; null until it is needed

 protected:
  explicit Loop(Env& of);
  virtual ~Loop();

  void wake() noexcept { has_work_.notify(); }
  void check_thread() const noexcept;
  void hold_work() noexcept;
  // Destroys all handlers, and closes all sockets.
  void shut_down() noexcept;

 private:
  friend class Completion;
  friend class IoObject;
  struct Runner;

  // ---- of the `io_context` ----
  virtual void call(Completion& completion) noexcept = 0;
  virtual void count_as_work(bool counts) noexcept = 0;
  virtual bool has_work() const noexcept = 0;
  virtual bool is_stopped() const noexcept = 0;
  virtual bool has_reactor() = 0;
  // Blocks until the reactor has events or is interrupted. Another thread calls it.
  virtual void wait_for_reactor() = 0;
  virtual void interrupt_reactor() noexcept = 0;
  // Queues a handler for each of those events. `done` is destroyed with the last of them.
  virtual void post_reactor_events(const std::shared_ptr<void>& done) = 0;

  Task<void> dispatch();
  Completion* next_handler();
  void notice_reactor();
  Task<void> watch_reactor();
  void become_idle();
  Task<void> repeat_cancellation(Runner* runner, std::shared_ptr<Run> run);
  static Task<void> wait_for_end(Runner* runner, bool ends_at_exception);
  void signal_stop() noexcept;
  Runner* runner_without_coroutine() const noexcept;

  piccolo::detail::WaitList<Completion> pending_;
  piccolo::detail::WaitList<Completion> finished_;
  piccolo::detail::WaitList<Runner> runners_;
  piccolo::detail::WaitList<IoObject> objects_;
  std::vector<std::shared_ptr<Run>> to_cancel_;
  unsigned calls_before_cancel_ = 0;
  Changes has_work_;
  std::exception_ptr exception_;  // for the next runner
  std::deque<std::pair<int, std::exception_ptr>> stored_;
  int last_stored_ = 0;
  std::unique_ptr<BlockingCalls> reactor_thread_;
  Changes reactor_served_;
  std::thread::id owner_ = std::this_thread::get_id();
  const Runner* failing_ = nullptr;  // it has yet to see its exception
  std::size_t finite_runners_ = 0;   // with `ends_without_work`
  bool counts_as_work_ = false;
  bool has_refused_ = false;
  bool has_noticed_reactor_ = false;
  bool has_repeated_cancellation_ = false;
  bool is_clearing_ = false;
};

}  // namespace piccolo::bridge::detail
