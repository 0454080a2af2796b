#pragma once

// The ready queue of one environment. Every wake-up of a fiber goes through it, so the order of
// tasks is decided in one place. Single-threaded: an executor, its fibers and everything they use
// belong to one thread at a time.

#include <array>
#include <atomic>
#include <coroutine>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/indexed_heap.hpp"
#include "piccolo/core/priority_changes.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/ready_order.hpp"

namespace piccolo {

namespace detail {
class LastingClosers;
class ThreadRole;
}  // namespace detail

// Callbacks from an executor to the environment that runs it.
class ExecutorHook {
 public:
  // The ready queue was empty and now has a fiber.
  virtual void became_runnable(Executor& executor) noexcept = 0;
  // Mistakes that the program may not notice, as one line that names the tasks: an operation was
  // started while another one of its kind was pending; a scope was destroyed with unfinished
  // children, because nobody joined it.
  virtual void misused(std::string_view /*message*/) noexcept {}
  virtual void scope_not_joined(std::string_view /*message*/) noexcept {}
  // A spawned task has returned or thrown. Its frame is about to be destroyed.
  virtual void spawned_task_ended(const PromiseBase& /*task*/) noexcept {}

 protected:
  ~ExecutorHook() = default;
};

class Executor {
 public:
  // With pct, fibers that keep each other or themselves ready, for example in a loop that polls a
  // flag, would starve all fibers with lower priority. After this many resumptions without an empty
  // queue, newly ready fibers go to the end of the queue, behind all priorities, until the queue is
  // empty. (Shuttle and Loom instead lower the priority of a thread that yields; fibers do not
  // announce this.)
  static constexpr std::uint64_t starvation_limit = 10'000;

  // `seed` determines the ids of fibers and, except with fifo, their order. `hook` may be null.
  Executor(ReadyOrder order, std::uint64_t seed, ExecutorHook* hook = nullptr);
  ~Executor();
  Executor(const Executor&) = delete;
  Executor& operator=(const Executor&) = delete;

  // Call this before creating a fiber. It reserves the memory that `post` needs, because `post` may
  // run where an exception cannot be handled. Throws std::bad_alloc.
  void reserve_for_new_fiber() {
    check_thread();
    ready_.reserve(live_fibers_ + 1);
  }
  // Makes a fiber ready. Called by operations when they complete.
  void post(Fiber& fiber) noexcept;

  // Resumes one ready fiber until it waits or ends. Returns the number of resumptions: 0 if no
  // fiber is ready, otherwise 1 to `most`. There are several if an operation of the fiber completes
  // at once and no other fiber is ready: the fiber then continues directly, with the same result as
  // through the queue.
  std::uint64_t run(std::uint64_t most);
  bool run_one() { return run(1) > 0; }
  // The next resumption of the running fiber goes through the queue, even if no other fiber is
  // ready.
  void queue_next_resumption() noexcept { run_max_ = 0; }

  // From now on, the order depends on another seed. Fibers that are already ready keep their
  // places.
  void reseed(std::uint64_t seed);

  bool idle() const noexcept { return ready_.empty(); }
  std::size_t ready_tasks() const noexcept { return ready_.size(); }
  // The running fiber, or null outside `run`.
  Fiber* current() const noexcept { return current_; }
  std::size_t live_fibers() const noexcept { return live_fibers_; }
  std::uint64_t seed() const noexcept { return seed_; }

  // Stops the program with a message if another thread runs this executor.
  void check_thread() const noexcept {
    if (has_thread_.load(std::memory_order_relaxed)) [[unlikely]]
      compare_threads();
  }

  // While one exists, a library waits for its peers, with a time limit. A simulation does not count
  // that time against a program that was asked to stop.
  class Draining {
   public:
    explicit Draining(Executor& executor) noexcept : executor_(executor) { ++executor_.draining_; }
    ~Draining() { --executor_.draining_; }
    Draining(const Draining&) = delete;
    Draining& operator=(const Draining&) = delete;

   private:
    Executor& executor_;
  };
  bool is_draining() const noexcept { return draining_ > 0; }

  // Where libraries close streams that may outlive them. Null if no environment runs this executor.
  detail::LastingClosers* closers() const noexcept { return closers_; }

  // True once the node has been asked to stop, for example by SIGTERM. This tells a stop from a
  // cancellation that the program has caused itself. The environment sets it before it cancels.
  bool is_stopping() const noexcept { return is_stopping_; }
  void set_stopping(bool is_stopping) noexcept { is_stopping_ = is_stopping; }

  // Used by operations and scopes to call `ExecutorHook`.
  void report_misuse(Errc code, const Fiber& second, const Fiber& first) const noexcept;
  void report_not_joined(std::size_t children) const noexcept;

  // The task that runs next, for example "`Task<void> serve(Env&)` at line 23". A fiber must be
  // ready.
  std::string next_task() const { return place_of(ready_.top()); }
  const PromiseBase& next() const noexcept { return *ready_.top().innermost_; }

  // One line per task, with its function and the line at which it waits; children are below their
  // parents.
  std::string task_tree() const;
  // What is about to run, for `functions_since`. A fiber must be ready, and the order be fifo.
  struct Mark {
    const Fiber* fiber = nullptr;
    std::uint64_t ended_tasks = 0;
  };
  Mark mark() const noexcept { return {&ready_.top(), ended_tasks_}; }
  // Call it right after one `run`. Returns the functions of the tasks that can have run in it, with
  // the outer ones first.
  std::vector<std::string_view> functions_since(const Mark& mark) const;

  // The innermost task of each fiber, for debuggers.
  std::vector<const PromiseBase*> innermost_tasks() const;

#if __has_include("piccolo/compat/executor.inc")
#include "piccolo/compat/executor.inc"
#endif

 private:
  friend class Fiber;
  friend struct PromiseBase;
  template <class, class>
  friend class BasicOperation;
  friend class Scope;
  friend class detail::LastingClosers;
  friend class detail::ThreadRole;

  [[gnu::noinline]] void compare_threads() const noexcept;
  static std::string place_of(const Fiber& fiber);  // the innermost task and its line
  [[gnu::noinline]] void enqueue(Fiber& fiber) noexcept;
  std::uint64_t ready_key(Fiber& fiber) noexcept;
  std::uint64_t pct_key(const Fiber& fiber) const noexcept;
  std::uint64_t order_base(std::uint64_t fiber_id) const noexcept;
  void change_priorities() noexcept;

  // The running fiber is about to start an operation. If the operation completes before
  // `continue_directly` is called, and no other fiber is ready, the fiber need not be suspended.
  void operation_starts(Fiber& fiber) noexcept {
    starting_ = &fiber;
    completed_ = false;
  }
  bool continue_directly() noexcept;
  // Resumes the fiber in the parent of a task that has ended, directly or through the queue.
  std::coroutine_handle<> resume_parent(Fiber& fiber) noexcept;
  bool may_continue_directly() const noexcept { return ready_.empty() && ran_ < run_max_; }
  void count_resumption(Fiber& fiber) noexcept;

  IndexedHeap<std::uint64_t, Fiber> ready_;
  ReadyOrder order_;
  std::uint64_t seed_;
  PriorityChanges changes_;
  std::uint64_t posted_ = 0;
  std::uint64_t resumed_ = 0;      // since the queue was last empty
  std::uint64_t root_scopes_ = 0;  // opened outside of all fibers; for the ids of their children
  ExecutorHook* hook_;
  Fiber* current_ = nullptr;
  Fiber* starting_ = nullptr;  // the running fiber, while it starts an operation
  bool completed_ = false;     // the operation of `starting_` completed, and the fiber may continue
  bool current_finished_ = false;
  bool is_stopping_ = false;
  std::atomic<bool> has_thread_ = false;  // see `ThreadRole`
  std::uint32_t draining_ = 0;
  std::uint64_t ran_ = 0;      // resumptions of the running fiber since it left the queue
  std::uint64_t run_max_ = 0;  // the limit of `ran_`
  Fiber* all_fibers_ = nullptr;
  std::size_t live_fibers_ = 0;
  std::uint64_t ended_tasks_ = 0;
  std::array<const char*, 32> ended_functions_{};  // a ring with the latest ones
  detail::LastingClosers* closers_ = nullptr;
};

inline void Executor::post(Fiber& fiber) noexcept {
  if (&fiber == starting_ && may_continue_directly()) {
    completed_ = true;
    return;
  }
  // Another fiber is ready now, so the starting fiber must go through the queue, too. It goes
  // first.
  if (std::exchange(completed_, false)) enqueue(*std::exchange(starting_, nullptr));
  enqueue(fiber);
}

// Counts a direct resumption as if the fiber had gone through the empty queue.
inline void Executor::count_resumption(Fiber& fiber) noexcept {
  ++ran_;
  ++posted_;
  ++fiber.times_ready_;
  resumed_ = 1;
}

inline bool Executor::continue_directly() noexcept {
  starting_ = nullptr;
  if (!std::exchange(completed_, false)) return false;
  count_resumption(*current_);
  return true;
}

inline std::coroutine_handle<> Executor::resume_parent(Fiber& fiber) noexcept {
  if (may_continue_directly()) {
    count_resumption(fiber);
    return fiber.resume_at_;
  }
  enqueue(fiber);
  return std::noop_coroutine();
}

// The task returned or threw: its parent continues.
inline std::coroutine_handle<> PromiseBase::finished() noexcept {
  Executor& executor = fiber->executor_;
  executor.ended_functions_[executor.ended_tasks_++ % executor.ended_functions_.size()] = function;
  if (parent == nullptr) {
    executor.current_finished_ = true;
    return std::noop_coroutine();
  }
  fiber->innermost_ = parent;
  fiber->resume_at_ = parent->self;
  return executor.resume_parent(*fiber);
}

}  // namespace piccolo

#if __has_include("piccolo/compat/executor.hpp")
#include "piccolo/compat/executor.hpp"
#endif
